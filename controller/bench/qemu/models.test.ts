import { describe, expect, it } from "vitest";
import { checkRequirements, qemuCommand, virt } from "./models.ts";

describe("QEMU's command line", () => {
  it("given a broker on the board, then its port is forwarded from loopback only", () => {
    expect(qemuCommand(virt, "pi-1", [20_001])).toContain(
      "user,id=cable,ipv6=off,hostfwd=tcp:127.0.0.1:20001-10.0.2.15:20001",
    );
  });

  it("given a folder with a comma, then it is doubled in lists of options, and only there", () => {
    const paths = qemuCommand(virt, "a,b", []).filter((word) => /a,+b/.test(word));
    expect(paths.filter((word) => !word.includes("a,,b")).map((word) => word.slice(4))).toEqual([
      "vmlinuz",
      "initrd.img",
    ]);
    expect(paths).toHaveLength(6);
  });
});

describe("the requirements of a qemu bench", () => {
  it("given a missing program, then the error names its package", () => {
    expect(() => checkRequirements("linux", (program) => program === "mcopy")).toThrow(
      /A qemu bench needs qemu-system-aarch64\. .*apt install qemu-system-arm.*dnf install qemu-system-aarch64/,
    );
  });

  it("given another system than Linux, then the error names the bench to use instead", () => {
    expect(() => checkRequirements("darwin", () => true)).toThrow(/needs Linux.*--bench local/);
  });
});

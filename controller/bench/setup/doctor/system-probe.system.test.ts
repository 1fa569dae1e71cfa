import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { openHost } from "../../cutters/hosts/command-host.ts";
import { probeSystem, unreadableLog } from "./system-probe.ts";

/** Source: Linux 6.1, `blk_print_req_error` in block/blk-mq.c. */
const cardError = "I/O error, dev mmcblk0, sector 8 op 0x1:(WRITE) flags 0x800 phys_seg 1 prio class 2";
/** Source: Linux 6.1, drivers/hwmon/raspberrypi-hwmon.c, which logs each change. */
const voltageDip = ["hwmon hwmon1: Undervoltage detected!", "hwmon hwmon1: Voltage normalised"];

describe.skipIf(lacks("root", "/usr/bin/dmesg"))("the kernel's log, read by the real dmesg", () => {
  afterEach(() => vi.unstubAllEnvs());

  test("given an error of the card and many later dips of the supply, then both are reported", async () => {
    const dips = Array.from({ length: 100 }, () => voltageDip).flat();
    const reported = await probeLog([cardError, ...dips]);
    expect(reported).toContain(cardError);
    expect(reported).toContain("Undervoltage detected");
  });

  test("given a log without errors, then it differs from one that cannot be read", async () => {
    expect(await probeLog(["all is well"])).toBe("");
    expect(await probeLog(null)).toBe(unreadableLog);
  });
});

/** Probes this machine, while its dmesg reads a file with these messages, or a missing file. */
async function probeLog(messages: readonly string[] | null): Promise<string | undefined> {
  const folder = temporaryFolder();
  const log = join(folder, "log");
  if (messages !== null) writeFileSync(log, messages.map((text, at) => `<2>[${at}.000000] ${text}\n`).join(""));
  writeFileSync(join(folder, "dmesg"), `#!/bin/sh\nexec /usr/bin/dmesg --file '${log}' "$@"\n`, { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}:/usr/bin:/bin`);
  return (await probeSystem(openHost("here", { kind: "here" })))?.kernel;
}

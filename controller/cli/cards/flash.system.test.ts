/** `adrift flash` with images that mtools reads and writes: what it plans, asks and notes. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { readBoardConfiguration } from "../../../device/board/configuration/read-configuration.ts";
import { hashesIn } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { builtCommand } from "../../base/command.fixture.ts";
import { createTestShell, type TestShell } from "../../base/shell.fixture.ts";
import type { Drive } from "../../bench/setup/cards/drives.ts";
import { planFlash } from "../../bench/setup/cards/flash-plan.ts";
import { cloudInitFiles, makeStockImage, skipsCards, textOn } from "../../bench/setup/cards/stock-card.fixture.ts";
import { useNodeMirror } from "../../bench/setup/node/mirror.fixture.ts";
import { nodeArchive } from "../../bench/setup/node/node-archive.fixture.ts";

const benchText = `name: lab
boards:
  - { name: pi-1, address: 192.168.7.11, console: /dev/ttyUSB0 }
  - { name: pi-2, address: pi-2.local }
  - pi-3
brokers: [{ name: broker, address: 192.168.7.2 }]
cutters: [{ name: relays, driver: relay, serialPort: /dev/ttyACM0 }]
cables: [{ name: cable-1, ends: [pi-1, "switch:1"], cutter: "relays:4" }]
`;

const mirror = useNodeMirror();
let shell: TestShell;
beforeAll(async () => {
  shell = createTestShell();
  if (skipsCards) return;
  put("bench.yaml", benchText);
  makeStockImage(join(shell.folder, "stock.img"), cloudInitFiles);
  await shell.adrift(["init"]);
});
afterAll(() => shell.remove());

let record = "";
beforeEach(() => {
  record = join(shell.folder, ".adrift", "cards.json");
});
afterEach(() => {
  if (existsSync(record))
    writeFileSync(
      record,
      JSON.stringify({ format: 1, cluster: "lab", founders: ["pi-1", "pi-2", "pi-3"], written: {} }),
    );
});

function put(name: string, content: string | Uint8Array): void {
  writeFileSync(join(shell.folder, name), content);
}

function textIn(image: string, path: string): string | null {
  return textOn(join(shell.folder, image), path);
}

describe.skipIf(skipsCards)("adrift flash", () => {
  it("writes an image that becomes the board", async () => {
    put("node.tar.gz", nodeArchive("node-v26.1.0-linux-arm64"));
    const args = ["flash", "pi-1", "--image", "stock.img", "--out", "card.img", "--node", "node.tar.gz"];
    const { status, out, err } = await shell.adrift(args);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("192.168.7.11, bootstraps the cluster, 100 Mb/s\n");
    expect(out).toContain("pi-1: card.img is written and verified.\n");
    expect(mirror.requests()).toEqual([]);
    put("board.yaml", textIn("card.img", "adrift/board.yaml") ?? "");
    expect(readBoardConfiguration(join(shell.folder, "board.yaml"), {})).toMatchObject({
      board: "pi-1",
      brokers: [{ name: "broker", url: "mqtts://192.168.7.2:8883" }],
      founders: ["pi-1", "pi-2", "pi-3"],
      console: "/dev/serial0",
    });
  });

  it("given a board whose card was written before, then --join or --found is required", async () => {
    const args = ["flash", "pi-2", "--image", "stock.img", "--out", "second.img"];
    await shell.adrift(args);
    expect(textIn("second.img", "adrift/founds")).toBe("pi-2\n");
    const again = await shell.adrift(args);
    expect(again.status).toBe(64);
    expect(again.err).toMatch(/A card of pi-2 was written before .*\n {2}--join .*\n {2}--found /);
    const joined = await shell.adrift([...args, "--join", "--yes"]);
    expect(joined).toMatchObject({ status: 0, err: "" });
    expect(joined.out).toContain("address by DHCP, joins the cluster, with an empty log\n");
    expect(textIn("second.img", "adrift/founds")).toBeNull();
    expect((await shell.adrift([...args, "--found", "--yes"])).status).toBe(0);
    expect(textIn("second.img", "adrift/founds")).toBe("pi-2\n");
  });

  it("given --found for one of several boards, then it warns that the others need new cards, and asks for confirmation", async () => {
    const found = (board: string) => ["flash", board, "--image", "stock.img", "--out", `${board}-found.img`, "--found"];
    const unanswered = await shell.adrift(found("pi-2"));
    expect(unanswered.status).toBe(64);
    expect(unanswered.err).toMatch(/new cards on all boards: those of pi-1, pi-3 become invalid[\s\S]*No answer/);
    expect(existsSync(join(shell.folder, "pi-2-found.img"))).toBe(false);
    expect((await shell.adrift(found("pi-2"), { input: "no\n" })).status).toBe(1);
    const { status, out } = await shell.adrift(found("pi-2"), { input: "yes\n" });
    expect(status).toBe(0);
    expect(out).toContain("These initial members of the cluster still need a card: pi-1, pi-3.\n");
    const second = await shell.adrift(found("pi-3"));
    expect(second.status).toBe(64);
    expect(second.err).toMatch(/lab is being bootstrapped: pi-2 has a card already\. Omit --found/);
    const goesOn = found("pi-3").filter((word) => word !== "--found");
    expect((await shell.adrift(goesOn)).out).toContain("bootstraps the cluster");
  });

  it("given an existing file, then it asks before it replaces it", async () => {
    put("there.img", "hello");
    const args = ["flash", "pi-3", "--image", "stock.img", "--out", "there.img"];
    const unanswered = await shell.adrift(args);
    expect(unanswered.status).toBe(64);
    expect(unanswered.err).toMatch(
      /^there\.img will be replaced\. Type "there\.img" or "yes" to continue: \nNo answer/,
    );
    expect(readFileSync(join(shell.folder, "there.img"), "utf8")).toBe("hello");
    expect((await shell.adrift(args, { input: "yes\n" })).status).toBe(0);
    expect(textIn("there.img", "adrift/name")).toBe("pi-3\n");
  });

  it("given --dry-run, then it prints what it would do, and does nothing", async () => {
    const { status, out } = await shell.adrift([
      "flash",
      "pi-2",
      "--image",
      "stock.img",
      "--out",
      "dry.img",
      "--dry-run",
    ]);
    expect(status).toBe(0);
    expect(out).toMatch(/pi-2 → dry\.img\n {6}address by DHCP/);
    expect(out).toContain("Nothing was written (--dry-run).\n");
    expect(existsSync(join(shell.folder, "dry.img"))).toBe(false);
    expect(out).toContain("Node: a download for linux-arm64 from http://127.0.0.1:");
    expect(mirror.requests()).toEqual([]);
  });

  it("given a system that cannot work, then it says so before anything is written", async () => {
    makeStockImage(join(shell.folder, "other.img"), { "readme.txt": "hello" });
    const other = await shell.adrift(["flash", "pi-2", "--image", "other.img", "--out", "x.img"]);
    expect(other.err).toMatch(/not Raspberry Pi OS/);
    expect(other.status).toBe(64);
    expect(existsSync(join(shell.folder, "x.img"))).toBe(false);
  });

  it("given an owner's settings, then it lists what it replaces, and a second writing keeps the first copies", async () => {
    const userData = '#cloud-config\nhostname: "class\\e[2Jroom"\nusers: [{ name: teacher }]\n';
    makeStockImage(join(shell.folder, "owners.img"), { ...cloudInitFiles, "user-data": userData });
    const { out } = await shell.adrift(["flash", "pi-2", "--image", "owners.img", "--out", "once.img"]);
    expect(out).toMatch(/keeps copies in adrift-originals.*host name class[ -~]+room is replaced by pi-2.*host key/s);
    await shell.adrift(["flash", "pi-3", "--image", "once.img", "--out", "twice.img"]);
    expect(textIn("twice.img", "user-data")).toContain("name: teacher");
    expect(textIn("twice.img", "adrift-originals/*/user-data")).toContain(userData);
  });

  it("given several cards, then Node is downloaded once, and each card has it", async () => {
    for (const board of ["pi-1", "pi-2", "pi-3"]) {
      await shell.adrift(["flash", board, "--image", "stock.img", "--out", `${board}.img`]);
      expect(textIn(`${board}.img`, "adrift/SHA256SUMS")).toContain("  node.tar.gz\n");
    }
    expect(mirror.requests().filter((name) => name.startsWith("node-"))).toHaveLength(1);
  });

  it.each([
    ["fails", () => mirror.put("node-v26.1.0-linux-arm64.tar.gz", "torn"), /wrong checksum.*--node FILE/],
    ["does not fit", () => mirror.offer("node-v26.1.0-linux-arm64", Buffer.alloc(14 << 20)), /too full/],
  ])("when the download %s, then nothing is written or recorded", async (_, harm, reason) => {
    harm();
    const before = hashesIn(shell.folder);
    const { status, err } = await shell.adrift(["flash", "pi-2", "--image", "stock.img", "--out", "x.img"]);
    expect(err).toMatch(reason);
    expect([status, err.endsWith("Nothing was written.\n")]).toEqual([1, true]);
    expect(hashesIn(shell.folder)).toEqual(before);
  });

  it.each([
    ["this release's image needs no Node", "An image for Adrift boards.\nNode v26.3.1\n", false],
    ["the image of 0.7.0 gets Node", "An image for Adrift boards.\n", true],
  ])("a card with %s", async (_, mark, getsNode) => {
    makeStockImage(join(shell.folder, "own.img"), { "config.txt": "", "cmdline.txt": "", "adrift.image": mark });
    const { status } = await shell.adrift(["flash", "pi-2", "--image", "own.img", "--out", "own-card.img", "--yes"]);
    expect(status).toBe(0);
    expect(textIn("own-card.img", "adrift/SHA256SUMS")?.includes("node.tar")).toBe(getsNode);
    expect(mirror.requests().length > 0).toBe(getsNode);
  });

  it.each([
    ["2025-05-13", "firstrun.sh"],
    ["2025-12-04", "cloud-init"],
  ])("given a system of %s with files for cloud-init, then %s starts its first boot", async (date, starter) => {
    const files = { ...cloudInitFiles, "issue.txt": `Raspberry Pi reference ${date}\n` };
    makeStockImage(join(shell.folder, "dated.img"), files);
    const { out } = await shell.adrift(["flash", "pi-2", "--image", "dated.img", "--out", "x.img", "--dry-run"]);
    expect(out).toContain(`(Raspberry Pi OS with ${starter})`);
  });

  it.skipIf(lacks("root"))("given sudo, then the default SSH key is its user's", async () => {
    mkdirSync(join(shell.folder, ".ssh"));
    put(".ssh/id_ed25519.pub", "ssh-ed25519 AAAA ada\n");
    put("passwd", `ada:x:1234:1234::${shell.folder}:/bin/sh\n`);
    const script =
      'mount --bind passwd /etc/passwd; SUDO_USER=ada "$0" "$1" flash pi-2 --image stock.img --out ada.img';
    execFileSync("unshare", ["--mount", "sh", "-ec", script, process.execPath, await builtCommand()], {
      cwd: shell.folder,
    });
    expect(textIn("ada.img", "adrift/authorized_keys")).toContain("AAAA ada");
  });

  it("given a machine without mtools, then it says how to install it", async () => {
    const path = process.env["PATH"];
    process.env["PATH"] = "";
    const { status, err } = await shell.adrift(["flash", "pi-2", "--image", "stock.img", "--out", "x.img"]);
    process.env["PATH"] = path;
    expect(status).toBe(64);
    expect(err).toContain("sudo apt install mtools");
    expect(err).toContain("sudo dnf install mtools");
    expect(err).toContain("brew install mtools");
  });
});

describe.skipIf(skipsCards)("the drives of adrift flash", () => {
  const card: Drive = {
    path: "/dev/sdq",
    kind: "disk",
    sizeBytes: 32e9,
    model: "Card Reader",
    transport: "usb",
    isRemovable: true,
    isReadOnly: false,
    hasRemovableMedium: true,
    volumes: [],
    mountPoints: [],
  };
  const plan = (drive: readonly string[], drives: readonly Drive[]) =>
    planFlash(
      shell.folder,
      ["pi-2", "pi-3"].slice(0, drive.length),
      { bench: "bench.yaml", image: "stock.img", drive },
      () => Promise.resolve(drives),
    );

  it("are paired with the boards in order", async () => {
    const { cards } = await plan(["/dev/sdr", "/dev/sdq"], [card, { ...card, path: "/dev/sdr" }]);
    expect(cards.map(({ board, destination }) => [board.board, destination])).toEqual([
      ["pi-2", { kind: "drive", drive: { ...card, path: "/dev/sdr" } }],
      ["pi-3", { kind: "drive", drive: card }],
    ]);
  });

  const bullseye = { "cmdline.txt": "rootwait\n", "config.txt": "arm_64bit=1\n", "kernel8.img": "" };

  /** Plans the card of pi-2 on a drive that has these files, and keeps its system. */
  function planUsed(files: Record<string, string>) {
    const path = join(realpathSync(shell.folder), "used.card");
    makeStockImage(path, files);
    put("node.tar.gz", nodeArchive("node-v26.1.0-linux-arm64"));
    const options = { bench: "bench.yaml", drive: [path], node: "node.tar.gz" };
    return planFlash(shell.folder, ["pi-2"], options, () => Promise.resolve([{ ...card, path }]));
  }

  it.each([
    ["32-bit", { ...cloudInitFiles, "kernel7.img": "", "kernel8.img": "" }],
    ["Bullseye", bullseye],
    ["not Raspberry Pi OS", { ...cloudInitFiles, vmlinuz: "" }],
    ["not Raspberry Pi OS", { ...bullseye, "kernel.img": "", SYSTEM: "" }],
    ["overlay", { ...cloudInitFiles, "cmdline.txt": "overlayroot=tmpfs rootwait\n" }],
    [
      '"cmdline=a.txt" in more.txt',
      { ...bullseye, initramfs8: "", "config.txt": "include more.txt", "more.txt": "cmdline=a.txt" },
    ],
    ["too full", { ...cloudInitFiles, "film.mp4": "x".repeat(14 << 20) }],
  ])("are refused before the question if their system cannot work: %s", async (cause, files) => {
    await expect(planUsed(files)).rejects.toThrow(cause);
  });

  it("are accepted with Bookworm, also if its owner has rewritten config.txt", async () => {
    expect((await planUsed({ ...bullseye, initramfs8: "" })).cards).toMatchObject([{ system: { kind: "firstrun" } }]);
  });

  it("are rejected if unknown or unsafe to write, and the error lists possible cards", async () => {
    await expect(plan(["/dev/sdx"], [card])).rejects.toThrow("These could be cards: /dev/sdq.");
    await expect(plan([join(shell.folder, "stock.img")], [card])).rejects.toThrow("is not a drive of this machine");
    await expect(plan(["/dev/sdq"], [{ ...card, mountPoints: ["/"] }])).rejects.toThrow("from which this machine runs");
    await expect(plan(["/dev/sdq"], [{ ...card, sizeBytes: 1e6 }])).rejects.toThrow("Take a larger card");
  });
});

import {
  existsSync,
  linkSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createTestShell, type TestShell } from "../../base/shell.fixture.ts";
import { imageBytes, partitionTable } from "../../bench/setup/cards/stock-card.fixture.ts";

const benchText = `name: lab
boards:
  - { name: pi-1, address: 192.168.7.11, console: /dev/ttyUSB0 }
  - { name: pi-2, address: pi-2.local }
  - pi-3
brokers: [{ name: broker, address: 192.168.7.2 }]
cutters: [{ name: relays, driver: relay, serialPort: /dev/ttyACM0 }]
cables: [{ name: cable-1, ends: [pi-1, "switch:1"], cutter: "relays:4" }]
`;

let shell: TestShell;
beforeAll(async () => {
  shell = createTestShell();
  put("bench.yaml", benchText);
  put("stock.img", partitionTable());
  await shell.adrift(["init"]);
});
afterAll(() => shell.remove());

function put(name: string, content: string | Uint8Array): void {
  writeFileSync(join(shell.folder, name), content);
}

/** These refusals need no mtools, and come before anything is written. */
describe("adrift flash refuses", () => {
  it("given an output file that is a folder or the source image, then it is rejected, even with --yes", async () => {
    mkdirSync(join(shell.folder, "folder"));
    linkSync(join(shell.folder, "stock.img"), join(shell.folder, "hard.img"));
    linkSync(join(shell.folder, "stock.img"), join(shell.folder, "next.img.unfinished"));
    for (const [place, message] of [
      ["folder", /folder is a folder: .*folder.card\.img/],
      ["nowhere/card.img", /nowhere\/card\.img cannot be written: its folder/],
      ["stock.img", /stock\.img is an input file/],
      ["hard.img", /hard\.img is an input file/],
      ["next.img", /next\.img\.unfinished is an input file/],
    ] as const) {
      const { status, err } = await shell.adrift(["flash", "pi-3", "--image", "stock.img", "--out", place, "--yes"]);
      expect({ place, status }).toEqual({ place, status: 64 });
      expect(err).toMatch(message);
    }
    expect(readFileSync(join(shell.folder, "stock.img"))).toEqual(Buffer.from(partitionTable()));
    const both = ["flash", "pi-2", "pi-3", "--image", "stock.img", "--out", "a.img", "--out", "./a.img"];
    expect((await shell.adrift(both)).err).toContain("./a.img is named twice");
  });

  it.runIf(existsSync("/dev/full"))("given a device or a symbolic link as output, then it is rejected", async () => {
    symlinkSync("stock.img", join(shell.folder, "soft.img"));
    symlinkSync("/dev/full", join(shell.folder, "device.img"));
    for (const [place, message] of [
      ["/dev/full", /is a device, not a file/],
      ["device.img", /is a device, not a file/],
      ["soft.img", /soft\.img is an input file/],
    ] as const) {
      const ended = await shell.adrift(["flash", "pi-3", "--image", "stock.img", "--out", place, "--yes"]);
      expect(ended).toMatchObject({ status: 64, err: expect.stringMatching(message) });
    }
    expect(readFileSync(join(shell.folder, "stock.img"))).toEqual(Buffer.from(partitionTable()));
    expect(statSync("/dev/full").isCharacterDevice()).toBe(true);
  });

  it.each([
    [["pi-9", "--image", "stock.img", "--out", "x.img"], /There is no board of lab called|pi-9/],
    [["pi-1", "--image", "stock.img"], /Where is the card of pi-1\? Give its drive, as in --drive \/dev\/sdb/],
    [["pi-1", "pi-2", "--image", "stock.img", "--out", "x.img"], /2 boards .* but 1 destinations/],
    [["pi-1", "pi-1", "--image", "stock.img", "--out", "x.img", "y.img"], /pi-1 is named twice/],
    [["pi-2", "--image", "none.img", "--out", "x.img"], /none\.img cannot be read/],
    [["pi-2", "--image", "bench.yaml", "--out", "x.img"], /bench\.yaml does not begin with a partition table/],
    [["pi-2", "--image", "stock.img", "--out", "x.img", "--join", "--found"], /--found starts a new cluster/],
    [["pi-2", "--image", "stock.img", "--out", "x.img", "--node", "bench.yaml"], /no Node for a Raspberry Pi/],
    [["pi-2", "--image", "stock.img", "--out", "x.img", "--node", "none.tar.xz"], /none\.tar\.xz cannot be read/],
    [["pi-2", "--image", "keys", "--out", "x.img"], /keys is a folder: --image takes/],
    [["pi-2", "--image", "stock.img", "--out", "x.img", "--ssh-key", "keys/pi-1.key.pem"], /no public SSH key/],
    [["pi-2", "--image", "stock.img", "--out", "x.img", "--bench", "none.yaml"], /none\.yaml: there is no such file/],
    [["pi-2", "--out", "x.img"], /--out needs --image/],
  ])("given %j, then the error says what is wrong, and nothing is written", async (args, message) => {
    const { status, err } = await shell.adrift(["flash", ...args]);
    expect(err).toMatch(message);
    expect(status).toBe(64);
    expect(existsSync(join(shell.folder, "x.img"))).toBe(false);
  });

  it("an image that is cut off, packed in another way, or none", async () => {
    put("empty.img", "");
    put("short.img", partitionTable());
    truncateSync(join(shell.folder, "short.img"), imageBytes - 512);
    put("stock.img.gz", "");
    for (const [image, message] of [
      ["short.img", /short\.img is cut off/],
      ["empty.img", /does not begin with a partition table/],
      ["stock.img.gz", /must be unpacked first: --image takes \.img and \.img\.xz/],
    ] as const) {
      const { status, err } = await shell.adrift(["flash", "pi-2", "--image", image, "--out", "x.img"]);
      expect({ image, status }).toEqual({ image, status: 64 });
      expect(err).toMatch(message);
    }
    expect(existsSync(join(shell.folder, "x.img"))).toBe(false);
  });

  it("given a broker without an address, or with a certificate for another one, then the error says what to change", async () => {
    put("lost.yaml", "name: lost\ncluster: lab\nboards: [pi-1]\n");
    const lost = await shell.adrift([
      "flash",
      "pi-1",
      "--bench",
      "lost.yaml",
      "--image",
      "stock.img",
      "--out",
      "x.img",
    ]);
    expect(lost.err).toContain("brokers: [{ name: broker, address: 192.168.7.2 }]");
    put("moved.yaml", "name: lab\nboards: [pi-1]\nbrokers: [{ name: broker, address: 10.9.9.9 }]\n");
    const moved = await shell.adrift([
      "flash",
      "pi-1",
      "--bench",
      "moved.yaml",
      "--image",
      "stock.img",
      "--out",
      "x.img",
    ]);
    expect(moved.err).toMatch(/is not valid for 10\.9\.9\.9.*Run "npx adrift init --bench moved/);
    expect([lost.status, moved.status]).toEqual([64, 64]);
  });
});

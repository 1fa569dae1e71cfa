import { chmodSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { Folder } from "../../../../device/board/disk/folder.ts";
import { thisProcess } from "../../../../device/board/disk/process-identity.ts";
import { platform } from "../../../../device/board/platform.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { CutterFailure } from "../cutter.ts";
import { absentPerson } from "../person.ts";
import { defaultLedgerFolder, findAbandoned, Ledger, type LedgerEntry, readLedger, renewEntry } from "./ledger.ts";
import { takeDevices } from "./ledger-devices.ts";
import { healLeftovers, leftoverCuts } from "./leftovers.ts";

const bench = parseBench("name: rack\nboards: 2\ncutter: hand\n", "rack.yaml");
/** Above the kernel's highest process id. */
const deadPid = 2 ** 30;

let folder = "";
beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(() => {
  vi.restoreAllMocks();
});

describe("the ledger", () => {
  test("given an entry, when another process reads the ledger, then it gets the whole entry", async () => {
    const ledger = await Ledger.open(join(folder, "state", "cuts"));
    const written = await entry();
    const path = await ledger.add(written);
    const [found] = await readLedger(ledger.folder);
    expect(found).toMatchObject({ path, entry: written });
    if (platform.hasFileModes) expect(statSync(ledger.folder).mode & 0o777).toBe(0o700);
    expect(readdirSync(ledger.folder)).toHaveLength(1);
    await ledger.remove(path);
    await ledger.remove(path);
    expect(await ledger.list()).toEqual([]);
  });

  test("given a lease, when it is renewed, then it expires later, and the file is not rewritten", async () => {
    const ledger = await Ledger.open(folder);
    const path = await ledger.add(await entry());
    const before = readFileSync(path);
    const inAnHourMs = Date.now() + 3_600_000;
    vi.setSystemTime(inAnHourMs);
    onTestFinished(() => void vi.useRealTimers());
    await renewEntry(path);
    const [found] = await ledger.list();
    expect(found).toMatchObject({ untilMs: expect.closeTo(inAnHourMs + 1_000, -1) });
    expect(readFileSync(path)).toEqual(before);
    await ledger.remove(path);
    await expect(renewEntry(path)).rejects.toThrow("ENOENT");
  });

  test("given entries of a dead and a running process, then only the former is abandoned", async () => {
    const ledger = await Ledger.open(folder);
    await ledger.add(await entry());
    const path = await ledger.add({ ...(await entry()), owner: { pid: deadPid, start: null } });
    expect(await findAbandoned(await ledger.list())).toMatchObject([{ path }]);
  });

  test.each([
    ["half an entry", (text: string) => text.slice(0, text.length / 2), "its checksum is wrong"],
    ["one changed letter", (text: string) => text.replace("pi-1", "pi-7"), "its checksum is wrong"],
    ["something else", () => "{}", "it does not start with the header"],
    ["nothing", () => "", "it does not start with the header"],
    [
      "an entry of a later version",
      (text: string) => text.replace("adrift-cut 1", "adrift-cut 2"),
      "another version of Adrift",
    ],
  ])(
    "given a file that contains %s, then it is reported and kept, and other entries can still be read",
    async (_, damage, why) => {
      const ledger = await Ledger.open(folder);
      const path = await ledger.add(await entry());
      writeFileSync(path, damage(readFileSync(path, "utf8")));
      const whole = await ledger.add(await entry());
      expect(await ledger.list()).toEqual(
        expect.arrayContaining([
          { path, entry: null, reason: expect.stringContaining(why) },
          expect.objectContaining({ path: whole, untilMs: expect.any(Number) }),
        ]),
      );
      const reported = await leftoverCuts(folder);
      expect(reported).toEqual([{ what: expect.stringContaining(path), advice: expect.stringContaining(why) }]);
      expect(await healLeftovers(folder, () => undefined, absentPerson)).toEqual(reported);
      expect(existsSync(path)).toBe(true);
    },
  );

  test("given a full disk, then adding an entry fails with the cause and what to do", async () => {
    const ledger = await Ledger.open(folder);
    const written = await entry();
    const full = Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" });
    vi.spyOn(Folder.prototype, "replace").mockRejectedValueOnce(full);
    const adding = ledger.add(written);
    await expect(adding).rejects.toBeInstanceOf(CutterFailure);
    await expect(adding).rejects.toThrow(/records each cut before it is made.*The disk is full: free some space/s);
    expect(readdirSync(folder)).toEqual([]);
  });

  test.runIf(platform.hasFileModes)("given a folder that other users may enter, then it is rejected", async () => {
    chmodSync(folder, 0o755);
    await expect(Ledger.open(folder)).rejects.toThrow(`chmod 700 ${folder}`);
  });

  test("is kept in the user's state folder by default", () => {
    expect(defaultLedgerFolder({ XDG_STATE_HOME: "/somewhere" })).toBe(join("/somewhere", "adrift", "cuts"));
    expect(defaultLedgerFolder({})).toBe(join(homedir(), ".local", "state", "adrift", "cuts"));
  });
});

describe("devices", () => {
  test("given a locked device, then a second lock waits until it is released", async () => {
    const lock = await takeDevices(folder, ["a switch", "a relay"], 0);
    await expect(takeDevices(folder, ["a relay"], 0)).rejects.toThrow("A relay is already in use by this process.");
    const other = await takeDevices(folder, ["another relay"], 0);
    const waiting = takeDevices(folder, ["a relay"], 120_000);
    await lock.release();
    await (await waiting).release();
    await other.release();
  });

  test("given callers that lock the same devices in different orders, then all succeed, one after the other", async () => {
    const take = async (devices: readonly string[]) => (await takeDevices(folder, devices, 120_000)).release();
    await Promise.all([take(["a", "b", "c"]), take(["c", "b", "a"]), take(["b", "a"])]);
  });
});

async function entry(): Promise<LedgerEntry> {
  return {
    owner: await thisProcess(),
    leaseMs: 1_000,
    what: { kind: "cable", cable: "pi-1", direction: "both" },
    devices: ["the cables of the bench rack, by hand"],
    bench,
    folder: "/",
    hosts: {},
  };
}

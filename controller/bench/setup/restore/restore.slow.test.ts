import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { backupOfDirectories, type UsedDirectory } from "../../../../device/backup/index.ts";
import { openDataFolder } from "../../../../device/board/disk/data-folder.ts";
import { finishTask } from "../../../../device/board/disk/finish-task.ts";
import { startBroker } from "../../../../device/broker/embedded-broker.ts";
import { createTestAuthority } from "../../../../device/mqtt/certificates.fixture.ts";
import { sealText } from "../../../../device/storage/sealed-text.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { readStored, unpack } from "../../../../test/upgrades/stored.fixture.ts";
import { namesIn } from "../../../base/file-system.ts";
import { createTestShell, type TestShell } from "../../../base/shell.fixture.ts";
import { readDirectory } from "../../cluster/stopped-directories.ts";
import { initCluster } from "../../local/init-cluster.ts";
import { emptyMachines, firstLines, lastLine } from "../backup/backup-file.ts";
import { LocalFolder } from "../backup/folders.ts";
import { recoverFrom } from "./recover.ts";

const boards = ["pi-1", "pi-2", "pi-3"];
let shell: TestShell;
const at = (...path: string[]) => join(shell.folder, ...path);
const adrift = (line: string, input = "yes\n") => shell.adrift(line.split(" "), { input });
const directories = (data = "data") => Promise.all(boards.map((board) => readDirectory(board, at(data, board))));
const identities = async () => (await directories()).map((directory) => directory.founding?.id);
const lose = (...lost: string[]) => lost.map((board) => rmSync(at("data", board), { recursive: true }));

beforeEach(() => {
  shell = createTestShell();
  vi.stubEnv("XDG_STATE_HOME", shell.folder);
  writeFileSync(at("bench.yaml"), "name: rack\nboards: 3\n");
  for (const board of boards) unpack(readStored("877193d6", `data/${board}`), at("data", board));
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  shell.remove();
});

function writeBackup(): string {
  const state = emptyMachines().snapshot(1).next().value?.data;
  writeFileSync(at("file"), `${firstLines("old", Date.now())}{"index":1,"term":1}\n${state}\n`);
  appendFileSync(at("file"), lastLine(at("file"), statSync(at("file")).size));
  return readFileSync(at("file"), "utf8");
}

test.each([
  ["truncated", (text: string) => text.slice(0, -1), "incomplete or damaged"],
  ["changed", (text: string) => text.replace("old", "odd"), "incomplete or damaged"],
  ["newer", (text: string) => text.replace("8", "9"), "has format 9"],
  ["empty", () => "", "is not a backup"],
])("a file that is %s is refused before anything is created", async (_, change, message) => {
  writeFileSync(at("file"), change(writeBackup()));
  expect(await adrift("restore file --data new")).toMatchObject({ status: 64, err: expect.stringContaining(message) });
  expect(existsSync(at("new"))).toBe(false);
});

test("a second restore of a file starts higher, even in other folders and under another name", async () => {
  writeBackup();
  for (const data of ["one", "two --bench three-boards"])
    expect(await adrift(`restore file --data ${data}`, "")).toMatchObject({ status: 0 });
  const [[one], [two]] = [await directories("one"), await directories("two")];
  expect(two.lastIndex - one.lastIndex).toBeGreaterThan(1e8);
  expect(two.founding).not.toEqual(one.founding);
});

test("nothing changes without a yes, in a dry run, after Ctrl-C, or while a board runs", async () => {
  const before = await identities();
  expect(await adrift("restore data --data data", "no\n")).toMatchObject({ status: 1 });
  expect(await adrift("restore data --data data --dry-run")).toMatchObject({ status: 0 });
  const interrupted = await shell.adrift(["restore", "data", "--data", "data", "--yes"], { interrupted: true });
  expect(interrupted.err).toContain("The boards keep their data.");
  const running = await openDataFolder(at("data/pi-2"));
  expect((await adrift("restore data --data data")).err).toContain("Stop pi-2");
  await running.close();
  expect(await identities()).toEqual(before);
});

test("recover refuses while a majority has its data", async () => {
  lose("pi-1");
  expect(await adrift("recover --data data")).toMatchObject({
    status: 1,
    err: expect.stringContaining("pi-2 and pi-3"),
  });
});

/** Records in the data directory of pi-1 that it has seen a later state of these boards' directories. */
async function doubt(...doubted: string[]): Promise<void> {
  await adrift("restore data --data data");
  const all = await directories();
  const members = all.map(({ name, progress }) => [name, 1, progress + Number(doubted.includes(name))]);
  const text = JSON.stringify({ founding: all[0].founding.id, members });
  writeFileSync(at("data/pi-1/log/peers"), sealText("adrift-peers", text));
}

test("an older copy of a directory completes no majority, for --rejoin or against a recovery", async () => {
  await doubt("pi-2");
  expect((await adrift("recover --data data")).err).toContain("Start and connect pi-1 and pi-3");
  const bench = parseBench(readFileSync(at("bench.yaml"), "utf8"), "bench.yaml");
  await expect(initCluster(at("data"), bench, ["pi-3"])).rejects.toThrow("no majority");
  lose("pi-3");
  expect(await adrift("recover --data data")).toMatchObject({
    status: 0,
    out: expect.stringContaining("pi-2 cannot vote"),
  });
});

test("a directory that doubts a majority replaces it only with --from", async () => {
  await doubt("pi-2", "pi-3");
  expect((await adrift("recover --data data")).err).toContain("start the other boards without it");
  expect(await adrift("recover --data data --from pi-1")).toMatchObject({ status: 0 });
});

test("a mistyped name is not reported as lost data", async () => {
  expect((await adrift("recover --data data --from pi1")).err).toContain("Choose among pi-1, pi-2 and pi-3");
  expect((await adrift("recover --data dtaa")).err).toContain("Check their paths");
});

test("--from does not guess between one board's directories of two clusters", async () => {
  await adrift("restore data --data other");
  expect((await adrift("restore data other --data new --from pi-1")).err).toContain("pi-1 has data from different");
  expect(await adrift(`restore data other --data new --from ${join("other", "pi-1")}`)).toMatchObject({ status: 0 });
});

test("--from takes a directory's path as it is printed", async () => {
  await adrift("restore data --data Old_Cards");
  const from = join("Old_Cards", "pi-1");
  expect(await adrift(`restore data Old_Cards --data new --from ${from}`)).toMatchObject({ status: 0 });
  expect(await adrift("restore data --data new --from PI-1")).toMatchObject({ status: 0 });
});

test("a mistyped --from stops no board of a cluster that has a leader", async () => {
  const stop = vi.fn().mockRejectedValue(new Error("is being stopped"));
  const statuses = async () => new Map([["pi-2", { member: "pi-2", role: "leader", term: 1, founding: "a" }]]);
  const site = { founders: [{ board: "pi-1", stop, start: vi.fn() }], former: [], statuses };
  await expect(recoverFrom({ site, options: { from: "pi1" } }, [])).rejects.toThrow("pi-2 leads a working majority");
  expect(stop).not.toHaveBeenCalled();
  await expect(recoverFrom({ site, options: { from: "pi-1" } }, [])).rejects.toThrow("is being stopped");
});

/** Recovers a cluster of five from pi-1 as on a rack. pi-2 runs elsewhere, and `differences` changes its status. */
async function recoverBeside(differences: (directory: UsedDirectory) => object, options: object = { dryRun: true }) {
  await adrift("restore data --data five --bench five-boards");
  const directory = await readDirectory("pi-1", at("five/pi-1"));
  const { lastIndex, lastTerm, configuration, founding, boot } = directory;
  const status = {
    member: "pi-2",
    role: "follower",
    term: lastTerm,
    lastIndex,
    founding: founding.id,
    ...configuration,
  };
  const site = {
    cluster: boot.cluster,
    founders: [new LocalFolder("pi-1", at("five/pi-1"))],
    former: [],
    absent: ["pi-2"],
    stopsBoards: true,
    statuses: async () => new Map([["pi-2", { ...status, ...differences(directory) }]]),
  };
  const silent = { out: { write: vi.fn() }, err: { write: vi.fn() }, noteInterruption: () => ({}) };
  await recoverFrom({ shell: silent, site, options }, []);
}

test.each([
  ["a shorter log of a later term", () => ({ lastIndex: 1, lastTerm: 99, term: 99 }), "pi-2 has"],
  ["a longer log of the same term", ({ lastTerm }) => ({ lastIndex: 1e11, lastTerm }), "pi-2 has"],
  ["a later term, in a release without lastTerm", () => ({ lastIndex: 1, term: 99 }), "pi-2 may have"],
])("recover refuses beside a running board with %s", async (_, differences, message) => {
  await expect(recoverBeside(differences)).rejects.toThrow(`${message} a more recent log`);
});

test("a longer log of an earlier term is no obstacle, and a dry run stops no board", async () => {
  const stop = vi.spyOn(LocalFolder.prototype, "stop");
  await recoverBeside(({ lastIndex }) => {
    stop.mockClear();
    return { lastIndex: lastIndex + 9, lastTerm: 1, term: 99 };
  });
  expect(stop).not.toHaveBeenCalled();
});

test("recover checks again after the answer", async () => {
  const differences = vi.fn().mockReturnValueOnce({}).mockReturnValue({ lastTerm: 99 });
  await expect(recoverBeside(differences, { yes: true })).rejects.toThrow("a more recent log");
});

test.each([
  "4503599627370496",
  "0x10000000000000",
  "0X100000000000AB",
  "/a@b/lock-1@4503599627370496",
  "4503599627370496 --above 1",
])("new tokens exceed --above %s", async (token) => {
  expect(await adrift(`restore data --data data --above ${token}`)).toMatchObject({ status: 0 });
  expect((await directories())[0].lastIndex).toBeGreaterThan(2 ** 36);
});

test("--above rejects what is no token, and a dry run reports one that leaves too few zxids", async () => {
  const above = (token: string) => adrift(`restore data --data data --dry-run --above=${token}`);
  for (const token of ["", "-1", "1e9", "0x", `${2 ** 53}`]) expect(await above(token)).toMatchObject({ status: 64 });
  expect((await above(`${2 ** 53 - 1}`)).err).toContain("Too few zxids");
});

test("another program's log stays in its place", async () => {
  mkdirSync(at("data/shop/log"), { recursive: true });
  writeFileSync(at("data/shop/log/access"), "");
  expect(await adrift("restore data --data data")).toMatchObject({ status: 0 });
  expect(namesIn(at("data/shop"))).toEqual(["log"]);
});

test("boards that do not answer count as lost only with --without", async () => {
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null };
  const broker = await startBroker({ ...place, keys: null, cluster: "rack", boards });
  onTestFinished(() => broker.close());
  const brokers = [{ name: "broker", url: `mqtt://127.0.0.1:${broker.port}` }];
  const own = { board: "pi-1", cluster: "rack", data: "data/pi-1", brokers };
  writeFileSync(
    at("board.yaml"),
    JSON.stringify({ ...own, boards: boards.map((name) => ({ name, inbox: "broker" })) }),
  );
  expect((await adrift("recover --config board.yaml")).err).toContain("A majority may still have its data");
  expect((await adrift("restore data --config board.yaml")).err).toContain("could go on as a second cluster");
  expect(await adrift("recover --config board.yaml --without pi-2 --without pi-3")).toMatchObject({ status: 0 });
  expect((await directories())[0].configuration.voters).toEqual(["pi-1"]);
});

test.each([
  ["a board", "pi-2"],
  ["a standalone broker", "broker"],
])("no board can be left out while %s answers with other keys", async (_, machine) => {
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, cluster: "rack", boards };
  const broker = await startBroker({ ...place, keys: createTestAuthority().keysFor(machine) });
  onTestFinished(() => broker.close());
  for (const [file, text] of Object.entries(createTestAuthority().keysFor("pi-1"))) writeFileSync(at(file), text);
  const keys = { authority: "authority", certificate: "certificate", privateKey: "privateKey" };
  const brokers = [{ name: "broker", url: `mqtts://127.0.0.1:${broker.port}` }];
  const own = { board: "pi-1", cluster: "rack", data: "data/pi-1", brokers, keys };
  writeFileSync(
    at("board.yaml"),
    JSON.stringify({ ...own, boards: boards.map((name) => ({ name, inbox: "broker" })) }),
  );
  const before = await identities();
  const lines = ["recover", "recover --without pi-2 --without pi-3", "restore data --without pi-2 --without pi-3"];
  for (const line of lines) {
    const { status, err } = await adrift(`${line} --config board.yaml --yes`);
    expect([status, err]).toEqual([1, expect.stringContaining(`${machine} answers with other keys`)]);
    expect(err).not.toContain("--without");
  }
  expect(await identities()).toEqual(before);
});

/** Three data directories are written and renamed, one log is set aside, six folders move in, and four names are removed. */
const steps = Array.from({ length: 17 }, (_, step) => step);

test.each(steps)(
  "a recovery that dies after %d changes never leaves two clusters, and can be repeated",
  async (step) => {
    const [former] = await identities();
    lose("pi-1", "pi-3");
    let left = step;
    for (const name of ["create", "move", "remove"] as const) {
      const original = LocalFolder.prototype[name];
      vi.spyOn(LocalFolder.prototype, name).mockImplementation(function (this: LocalFolder, ...given) {
        left -= 1;
        return left < 0 ? Promise.reject(new Error("killed")) : original.apply(this, given);
      });
    }
    expect((await adrift("recover --data data")).err).toContain("killed");
    expect(new Set((await identities()).filter(Boolean)).size).toBeLessThan(2);
    if (step > 5) await expect(openDataFolder(at("data/pi-3"))).rejects.toThrow("was interrupted");
    vi.restoreAllMocks();

    expect(await adrift("recover --data data")).toMatchObject({ status: 0 });
    const [first, ...others] = await identities();
    expect(others).toEqual([first, first]);
    expect(first).not.toBe(former);
    const { machines } = await finishTask(backupOfDirectories((await directories())[0], [], emptyMachines()));
    expect(machines.query("kv", { op: "read", key: "last" }).value).toBe("in the log");
    const aside = at("data/pi-2/set-aside");
    expect((await readDirectory("aside", join(aside, ...namesIn(aside)))).founding.id).toBe(former);
  },
);

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { afterEach, beforeEach, expect, inject, test, vi } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { readStored, unpack } from "../../../../test/upgrades/stored.fixture.ts";
import { namesIn } from "../../../base/file-system.ts";
import { createTestShell, type TestShell } from "../../../base/shell.fixture.ts";
import { readDirectory } from "../../cluster/stopped-directories.ts";
import { initCluster } from "../../local/init-cluster.ts";
import { LocalFolder } from "../backup/folders.ts";

const boards = ["pi-1", "pi-2", "pi-3"];
/** The bench lacks pi-3, whose data is only set aside. */
const bench = "name: rack\nboards: 2\n";
let shell: TestShell;
const at = (...path: string[]) => join(shell.folder, ...path);
const adrift = (line: string, input = "yes\n") => shell.adrift([...line.split(" "), "--data", "data"], { input });
const identityOf = async (...path: string[]) => (await readDirectory("", at("data", ...path))).founding?.id;

beforeEach(() => {
  shell = createTestShell();
  vi.stubEnv("XDG_STATE_HOME", shell.folder);
  writeFileSync(at("bench.yaml"), bench);
  for (const board of boards) {
    unpack(readStored("877193d6", `data/${board}`), at("data", board));
    mkdirSync(at("data", board, "kafka"));
    writeFileSync(at("data", board, "kafka/records"), board);
  }
  writeFileSync(at("data/bench.json"), "{}");
  cpSync(at("data"), at("copies"), { recursive: true });
});
afterEach(() => {
  vi.unstubAllEnvs();
  shell.remove();
});

/** The content of all files, apart from locks. */
function files(folder = "data"): Record<string, string> {
  const paths = readdirSync(at(folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.parentPath.endsWith("lock"))
    .map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(at(folder), path), readFileSync(path, "base64")]));
}

/** Runs a command, in which all changes fail after the first `changes`. */
async function interrupt(line: string, changes: number): Promise<void> {
  let left = changes;
  for (const name of ["create", "move", "remove"] as const) {
    const original = LocalFolder.prototype[name];
    vi.spyOn(LocalFolder.prototype, name).mockImplementation(function (this: LocalFolder, ...given) {
      left -= 1;
      return left < 0 ? Promise.reject(new Error("killed")) : original.apply(this, given);
    });
  }
  const { err } = await adrift(line).finally(() => vi.restoreAllMocks());
  expect(err).toContain("killed");
}

/** Runs the first command that a message advises. */
function follow(message: string) {
  const [, words = ""] = /"[^"]*adrift ([^"]*)"/.exec(message) ?? [];
  return shell.adrift(words.split(" "), { input: "yes\n" });
}

function steps(first: number, last: number): readonly number[] {
  const all = Array.from({ length: last - first + 1 }, (_, step) => first + step);
  return inject("isThorough") ? all : [first, last];
}

// Two boards are staged and marked, six folders are set aside, four move in, and three names are removed.
const beforeEffect = steps(3, 10);
const afterEffect = steps(11, 16);

test.each([1, ...beforeEffect, ...afterEffect])("after %d changes, only a new yes changes a file", async (step) => {
  await interrupt("restore copies", step);
  const before = files();
  for (const command of ["restore copies", "recover", "restore --abandon"]) {
    await adrift(`${command} --dry-run --yes`);
    expect(await adrift(command, "no\n")).toMatchObject({ status: 1 });
    expect(files()).toEqual(before);
  }
});

test.each(beforeEffect)("after %d changes, recover finds the majority, and advises how to keep it", async (step) => {
  await interrupt("restore copies", step);
  await expect(initCluster(at("data"), parseBench(bench, "bench.yaml"))).rejects.toThrow("--abandon");
  const { out, err } = await adrift("recover --yes");
  expect(err).toContain("A majority still has its data");
  expect(await follow(out)).toMatchObject({ status: 0 });
  expect(files()).toEqual(files("copies"));
});

test.each(steps(1, 12))("--abandon can be repeated after %d changes of its own", async (step) => {
  await interrupt("restore copies", 10);
  await interrupt("restore --abandon", step);
  expect(await adrift("recover --abandon")).toMatchObject({ status: 0 });
  expect(files()).toEqual(files("copies"));
});

test.each(afterEffect)("after %d changes, --abandon refuses, and advises how to complete the restore", async (step) => {
  await interrupt("restore copies", step);
  const { status, out, err } = await adrift("restore copies --abandon");
  expect(status).toBe(1);
  expect(await follow(err)).toMatchObject({ status: 0 });
  for (const board of ["pi-1", "pi-2"]) expect(out).toContain(await identityOf(board));
  await initCluster(at("data"), parseBench(bench, "bench.yaml"));
});

test.each([...beforeEffect, ...afterEffect])("after %d changes, another backup replaces the first", async (step) => {
  const former = await identityOf("pi-1");
  await interrupt("restore copies", step);
  const { status, out } = await adrift("restore data");
  expect(status).toBe(0);
  expect(out).toContain("This command starts over");
  for (const board of ["pi-1", "pi-2"]) {
    expect(out.split("Bootstrapped")[1]).toContain(await identityOf(board));
    expect(namesIn(at("data", board)).join()).not.toMatch(/staged|incoming/);
    const aside = namesIn(at("data", board, "set-aside")).map((id) => identityOf(board, "set-aside", id));
    expect(await Promise.all(aside)).toContain(former);
  }
});

test("a log that an earlier release has created during the interruption is set aside", async () => {
  await interrupt("restore copies", 10);
  mkdirSync(at("data/pi-1/log"));
  writeFileSync(at("data/pi-1/log/boot"), "new");
  await adrift("restore --abandon");
  expect(files()).toMatchObject(files("copies"));
  expect(Object.values(files())).toContain(btoa("new"));
});

test("a plan with losses needs a yes in a terminal, even for empty folders", async () => {
  rmSync(at("data"), { recursive: true });
  const words = ["recover", join("copies", "pi-1"), "--data", "data"];
  expect(await shell.adrift(words, { input: "no\n", isTerminal: true })).toMatchObject({ status: 1 });
  expect(namesIn(at("data"))).toEqual([]);
  expect(await shell.adrift(words)).toMatchObject({ status: 0 });
});

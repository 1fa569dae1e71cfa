/** A program that changes files outside its copy sees what it would in plain Node, and the user's files stay as they were. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { CleanupProcess } from "../../controller/base/child/cleanup-process.ts";
import { inRealTime, type ProgramCommand } from "../../controller/tester/programs/command.ts";
import { DataDirectories } from "../../controller/tester/world/disk/data-directories.ts";
import { hashesIn, temporaryFolder } from "../folders.fixture.ts";
import { simulateServer } from "./simulate.fixture.ts";

const changes = JSON.stringify(join(import.meta.dirname, "file-changes.fixture.cjs"));

function createProject() {
  const top = temporaryFolder();
  const app = join(top, "app");
  for (const folder of [join(app, "node_modules"), join(top, "data")]) mkdirSync(folder, { recursive: true });
  symlinkSync(join(top, "data"), join(app, "linked"));
  return { top, app };
}

const nodeIn = (folder: string, ...args: string[]): ProgramCommand => ({
  file: process.execPath,
  args,
  folder,
  environment: process.env,
});

function run({ file, args, folder, environment }: ProgramCommand): string {
  return spawnSync(file, args, { cwd: folder, env: environment, encoding: "utf8" }).stderr;
}

function runInRealTime(command: ProgramCommand) {
  const cleanup = new CleanupProcess();
  onTestFinished(() => cleanup.release());
  const directories = new DataDirectories(cleanup);
  const printed = run(directories.commandFor("n0", inRealTime(command)));
  return { printed, ...directories.finish("idle") };
}

const resultsIn = (printed: string) => printed.split("\n").filter((line) => line.startsWith("- "));

test.each([
  ["node_modules/.store", "virtual"],
  ["linked", "real"],
  ["TOP/home", "virtual"],
])("all changes in %s go to a copy in %s time", async (written, time) => {
  const { top, app } = createProject();
  const isRealTime = time === "real";
  const place = written.replace("TOP", top);
  run(nodeIn(app, "--eval", `require(${changes}).prepare(${JSON.stringify(resolve(app, place))}, ${isRealTime})`));
  writeFileSync(
    join(app, "main.cjs"),
    `require(${changes}).changeAll(${JSON.stringify(place)}, ${isRealTime}).then(() => {
      if (process.env.ADRIFT_NETWORK) require("node:http").createServer().listen(process.env.PORT);
    });`,
  );
  const before = hashesIn(top);
  const command = nodeIn(app, "main.cjs");
  const printed = isRealTime ? runInRealTime(command).printed : await simulateServer(app, "main.cjs", 1);
  expect(hashesIn(top)).toEqual(before);
  const expected = resultsIn(run(command));
  expect(expected.length).toBeGreaterThan(100);
  expect(resultsIn(printed)).toEqual(expected);
});

test.each([
  ["a file that is too large to copy", 'fs.appendFileSync("../data/large", "new")', "large"],
  ["a folder that is too large to copy", 'fs.renameSync("../data/", "own")', "data"],
  ["a package", 'fs.mkdirSync("node_modules/p"); fs.writeFileSync("node_modules/p/package.json", "")', "package.json"],
  ["a report", 'process.report.writeReport("../data/file")', "file"],
  [
    "a file that it reads through an older descriptor",
    'const old = fs.openSync("../data/file"); fs.appendFileSync("../data/file", "new"); fs.readFileSync(old)',
    "file",
  ],
])("a program that changes %s is stopped, even if it catches errors", (_what, code, name) => {
  const { top, app } = createProject();
  for (const each of ["file", "large"]) writeFileSync(join(top, "data", each), "old");
  truncateSync(join(top, "data/large"), 513 << 20);
  const before = hashesIn(top);
  const { printed, doubts } = runInRealTime(nodeIn(app, "--eval", `try { ${code} } finally { console.error("- on") }`));
  expect(doubts[0].reason).toMatch(
    new RegExp(`^n0 was stopped before it could change ${top}\\S*/${name}\\. .* ADRIFT_DATA`),
  );
  expect([resultsIn(printed), hashesIn(top)]).toEqual([[], before]);
});

test("cp does not write through the links in a node's copy", () => {
  const { top, app } = createProject();
  mkdirSync(join(app, "seed/node_modules"), { recursive: true });
  writeFileSync(join(app, "seed/node_modules/file"), "new");
  const before = hashesIn(top);
  const code =
    'fs.cpSync("seed", ".", { recursive: true }); console.error("- " + fs.readFileSync("node_modules/file"))';
  expect([resultsIn(runInRealTime(nodeIn(app, "--eval", code)).printed), hashesIn(top)]).toEqual([["- new"], before]);
});

test("threads that change a file at once share one copy", () => {
  const { top, app } = createProject();
  writeFileSync(join(top, "data/file"), "x".repeat(1 << 20));
  const append = JSON.stringify('require("node:fs").appendFileSync("../data/file", "x")');
  const code = `for (let count = 0; count < 4; count += 1) new worker_threads.Worker(${append}, { eval: true });
    process.on("exit", () => console.error("- " + (fs.statSync("../data/file").size - 2 ** 20)));`;
  expect(resultsIn(runInRealTime(nodeIn(app, "--eval", code)).printed)).toEqual(["- 4"]);
  expect(readFileSync(join(top, "data/file")).length).toBe(1 << 20);
});

test.each([
  ["a file", 'fs.writeFileSync("../data/new", "")', expect.stringContaining("which true cannot see")],
  ["a log", 'fs.mkdirSync("../data/logs"); fs.appendFileSync("../data/logs/new", "")', undefined],
])("a failure is doubted, or not, if a child in another language cannot see %s", (_what, code, doubt) => {
  const command = nodeIn(createProject().app, "--eval", `${code}; child_process.execFileSync("true")`);
  expect(runInRealTime(command).doubts[0]?.reason).toEqual(doubt);
});

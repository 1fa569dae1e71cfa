/** The model of a data directory follows a real Node.js process, in each style of calling `node:fs`. */

import { spawn } from "node:child_process";
import { readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { createRandom } from "../../../../device/random.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { preload } from "../../programs/command.ts";
import { parseFileCall } from "../../programs/process/file-call.ts";
import { DataDirectory } from "./data-directory.ts";
import type { StopPoint } from "./node-directory.ts";
import { operationText } from "./operation.ts";

/** Runs the body of an asynchronous function in a new data directory, until it ends or is stopped. */
async function follow(source: string, stopsAt = (_point: StopPoint) => false) {
  const cwd = realpathSync(temporaryFolder());
  const directory = new DataDirectory(cwd);
  const program = `const fs = require("node:fs"), files = fs.promises, { promisify } = require("node:util");
    (async () => { ${source} })().then(() => console.log('{"body":{"type":"done"}}'));`;
  const env = { ...process.env, ADRIFT_WATCHED_DATA: cwd, ADRIFT_SEED: "1" };
  const child = spawn(process.execPath, ["-r", preload, "-e", program], {
    cwd,
    env,
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill());
  const wake = (at: number) => child.stdin.write(`${JSON.stringify({ src: "bench", dest: "n0", at })}\n`);
  const operations: string[] = [];
  const note = (point: StopPoint) => {
    if (!point.isPartial) operations.push(operationText(point.operation));
    return stopsAt(point);
  };
  wake(0);
  for await (const line of createInterface({ input: child.stdout })) {
    const { body } = JSON.parse(line);
    if (body.type === "turn") wake(body.wake);
    if (body.type === "done" || (body.type === "file" && directory.follow(parseFileCall(body), 0, note))) {
      child.kill("SIGKILL");
      return { directory, operations, read: (name: string) => readFileSync(join(cwd, name), "utf8") };
    }
    if (body.type === "file") child.stdin.write("\n");
  }
  throw new Error("The program has failed.");
}

const written = ["create a", "write 2 bytes to a at 0"];

test.each([
  [
    'fs.writeFileSync("a", "é"); fs.writeFileSync("a", Buffer.from("x"));',
    [...written, "truncate a to 0 bytes", "write 1 byte to a at 0"],
  ],
  [
    'await promisify(fs.writeFile)("a", "ab"); await files.appendFile("a", "c");',
    [...written, "write 1 byte to a at 2"],
  ],
  [
    'await files.writeFile("a", "ab"); await promisify(fs.appendFile)("a", "c");',
    [...written, "write 1 byte to a at 2"],
  ],
  ['await files.writeFile("a", "ab", { flush: true });', [...written, "flush a"]],
  ['fs.writeSync(fs.openSync("a", "as"), "ab");', [...written, "flush a"]],
  ['await files.writeFile("a", "ab"); await (await files.open("a")).datasync();', [...written, "flush the data of a"]],
  [
    'const { O_CREAT, O_DSYNC, O_WRONLY } = fs.constants; fs.writeFileSync("a", "ab", { flag: O_CREAT | O_DSYNC | O_WRONLY });',
    [...written, "flush the data of a"],
  ],
  ...['execFileSync("sync")', 'execSync("sync")'].map((call) => [
    `fs.writeFileSync("a", "ab"); require("node:child_process").${call};`,
    [...written, "flush a", "flush the data directory"],
  ]),
  ['require("node:child_process").execSync("echo sync"); fs.writeFileSync("a", "ab");', written],
  ['await promisify(fs.fdatasync)(fs.openSync(".", "r"));', ["flush the data directory"]],
  ['await require("node:stream/promises").pipeline(["ab"], fs.createWriteStream("a"));', written],
  [
    `const file = await files.open("a", "w+"); await file.writev([Buffer.from("a"), Buffer.from("b")]);
     await files.rename("a", "b"); await file.write("X", 1); await file.truncate(9); await file.sync();`,
    [...written, "rename a to b", "write 1 byte to b at 1", "truncate b to 9 bytes", "flush b"],
  ],
  [
    'fs.writeFileSync("a", "ab"); const file = fs.openSync("a", "r+"); fs.readSync(file, Buffer.alloc(1)); fs.writeSync(file, "X");',
    [...written, "write 1 byte to a at 1"],
  ],
  [
    'fs.writeFileSync("a", "ab"); fs.copyFileSync("a", "b"); await files.link("a", "c"); fs.symlinkSync("a", "d"); fs.appendFileSync("d", "c");',
    [...written, "create b", "write 2 bytes to b at 0", "link a to c", "symlink d", "write 1 byte to a at 2"],
  ],
  [
    'await files.mkdir("d/e", { recursive: true }); fs.readFileSync("d/e/a", { encoding: "utf8", flag: "a+" }); fs.rmSync("d", { recursive: true });',
    ["mkdir d", "mkdir d/e", "create d/e/a", "remove d/e/a", "remove d/e", "remove d"],
  ],
  [
    'fs.mkdirSync("d"); fs.writeFileSync("d/a", ""); fs.cpSync("d", "e", { recursive: true }); await files.cp("d", "f", { recursive: true });',
    ["mkdir d", "create d/a", "mkdir e", "create e/a", "mkdir f", "create f/a"],
  ],
  [
    `const [a, b, d] = ["a", "d/é", "d"].map((name) => new TextEncoder().encode("?" + name).subarray(1));
     fs.writeFileSync(a, "ab"); await files.mkdir(d); fs.renameSync(a, b); await promisify(fs.unlink)(b);`,
    [...written, "mkdir d", "rename a to d/é", "remove d/é"],
  ],
  ['await files.rename("none", "a").catch(() => {}); await promisify(fs.unlink)("none").catch(() => {});', []],
])("the model follows `%s`", async (source, expected) => {
  const { directory, operations } = await follow(source);
  directory.stop(createRandom(1));
  expect([operations, directory.unfollowed]).toEqual([expected, null]);
});

test("a flush of a closed file still fails", async () => {
  const source =
    'const file = fs.openSync("a", "w"); fs.closeSync(file); require("node:assert").throws(() => fs.fsyncSync(file));';
  expect((await follow(source)).operations).toEqual(["create a"]);
});

test("a crash within a long write leaves whole pages of it", async () => {
  const { directory, read } = await follow('fs.writeFileSync("a", "x".repeat(9000));', ({ isPartial }) => isPartial);
  expect(directory.stop(null).isMidUpdate).toBe(true);
  expect(read("a")).toHaveLength(4_096);
});

test("a crash within a copy leaves its target empty", async () => {
  const source = 'fs.writeFileSync("a", "old"); fs.writeFileSync("b", "new"); fs.copyFileSync("b", "a");';
  const { directory, read } = await follow(source, ({ operation }) => operation.kind === "truncate");
  directory.stop(null);
  expect([read("a"), read("b")]).toEqual(["", "new"]);
});

test.each(["sync /", "sh -c 'true && sync'"])(
  "a power cut leaves all files alone if `%s` may have flushed one",
  async (line) => {
    const { directory } = await follow(
      `fs.writeFileSync("a", "ab"); require("node:child_process").execSync("${line}");`,
    );
    expect([directory.stop(createRandom(1)).unflushed, directory.unfollowed]).toEqual([0, ["a"]]);
  },
);

test("a power cut leaves all files alone if another process has written one", async () => {
  const other = `require("node:child_process").execFileSync(process.execPath, ["-e", "fs.writeFileSync('b', '')"]);`;
  const { directory, read } = await follow(`${other} fs.writeFileSync("a", "ab");`);
  expect(directory.stop(createRandom(1))).toMatchObject({ unflushed: 0 });
  expect([directory.unfollowed, read("a")]).toEqual([["b"], "ab"]);
});

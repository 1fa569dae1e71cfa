/** Which files with a function may run in Adrift's own process, and how the others fail. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { tryProgram } from "../../run/run.fixture.ts";
import type { ProgramCommand } from "../command.ts";
import { Supervisor } from "../process/supervisor.ts";
import { tryInProcess, withCommand } from "./function-file.ts";

const folder = useTemporaryFolder();
let packages = 0;

/** The verdict of an echo whose handler first runs a statement; `null` if it needs processes. */
function verdictWith(statement: string, library = "export default 1;") {
  const name = `library${++packages}`;
  mkdirSync(join(folder, "node_modules", name), { recursive: true });
  writeFileSync(join(folder, "node_modules", name, "main.mjs"), library);
  const path = join(folder, "node.mjs");
  writeFileSync(
    path,
    `import crypto from "node:crypto"; import fs from "node:fs"; import zlib from "node:zlib";
    import library from "${name}/main.mjs";
    export async function unused() { setTimeout(unused); }
    export default () => ({ echo({ echo }) { ${statement}; return { echo }; } });`,
  );
  return tryInProcess({ path, name, folder }, async (program) => {
    return (await tryProgram("echo", program, { durationUs: 100_000 })).verdict;
  });
}

test.each([
  '/* await */ library("async setTimeout")',
  'crypto.randomBytes(4); crypto.randomUUID(); crypto.pbkdf2Sync("a", "b", 1, 4, "sha1")',
  "new Promise(() => {})",
  'zlib.gunzipSync(zlib.gzipSync("a")); fs.readdirSync(".")',
  'process.stderr.write("", () => {})',
])("%s is synchronous", async (statement) => {
  expect(await verdictWith(statement, "export default (text) => text; export async function other() {}")).toBe("valid");
});

test.each([
  "if (echo === null) setTimeout(library)",
  "if (echo === null) library(async () => {})",
  'Promise.resolve().then(() => Promise.reject(new Error("abandoned")))',
  'fs.readFile("missing", (error) => { throw error; })',
  'zlib.gzip("a", () => {})',
  "crypto.randomBytes(4, () => {})",
  "String(process.env.ADRIFT_DATA)",
  'if (echo === null) fs.writeFileSync("state", "")',
  'if (echo === null) process.getBuiltinModule("node:sqlite")',
  "performance.now()",
  'fs.writevSync(1, [Buffer.from("text")])',
  "return new Promise(() => {})",
  'Promise.reject(new Error("abandoned"))',
  "process.nextTick(() => {})",
  'queueMicrotask(() => {}); throw new Error("too early")',
])("%s needs processes", async (statement) => {
  expect(await verdictWith(statement)).toBeNull();
});

test.each([
  "export default async () => {};",
  "export default () => setTimeout(() => { throw new Error(); });",
  "setInterval(() => { throw new Error(); }); export default () => {};",
])("the package %s needs processes", async (library) => {
  expect(await verdictWith("library()", library)).toBeNull();
});

test("an error during a start has the same stack trace in each bundle, so that a replay has the same fingerprint", async () => {
  const file = { path: join(folder, "failing.mjs"), name: "failing.mjs", folder };
  writeFileSync(file.path, 'export default async () => { throw new Error("no recovery"); };');
  const cleanup = new CleanupProcess();
  onTestFinished(() => cleanup.release());
  const init = { src: "c0", dest: "n0", body: { type: "init", node_id: "n0", node_ids: ["n0"] } };
  const lastErrorsOf = (command: ProgramCommand) =>
    new Promise<readonly string[]>((resolve) => {
      new Supervisor("n0", command, { follow: () => undefined }, cleanup, {
        onLine: () => undefined,
        onFailure: ({ lastErrors }) => resolve(lastErrors),
      }).send(JSON.stringify(init));
    });

  const first = await withCommand(file, cleanup, lastErrorsOf);

  expect(first).toContain("Error: no recovery");
  expect(await withCommand(file, cleanup, lastErrorsOf)).toEqual(first);
});

/** Which files with a function may run in Adrift's own process, and how the others fail. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { tryProgram } from "../../run/run.fixture.ts";
import type { ProgramCommand } from "../command.ts";
import { Supervisor } from "../process/supervisor.ts";
import { tryInProcess, withCommand } from "./function-file.ts";

const folder = useTemporaryFolder();

/** The verdict of an echo whose handler first runs a statement; `null` if it needs processes. */
function verdictWith(statement: string, atTopLevel = "") {
  const name = "node.mjs";
  const path = join(folder, name);
  writeFileSync(
    path,
    `import crypto from "node:crypto"; import zlib from "node:zlib"; ${atTopLevel}
    export default () => ({ echo({ echo }) { ${statement}; return { echo }; } });`,
  );
  return tryInProcess({ path, name, folder }, async (program) => {
    return (await tryProgram("echo", program, { durationUs: 100_000 })).verdict;
  });
}

test.each([
  '/* await */ String("async setTimeout")',
  'crypto.createHash("sha1").digest(); crypto.pbkdf2Sync("a", "b", 1, 4, "sha1")',
  'Math.floor(Math.random()); new Intl.Collator("en"); Temporal.Duration.from("PT1S"); new URL("http://a")',
  "new Promise(() => {})",
  'zlib.gunzipSync(zlib.gzipSync("a"))',
  'process.stderr.write("", () => {})',
])("%s is synchronous", async (statement) => {
  expect(await verdictWith(statement)).toBe("valid");
});

test.each([
  "if (echo === null) setTimeout(String)",
  "if (echo === null) String(async () => {})",
  'Promise.resolve().then(() => Promise.reject(new Error("abandoned")))',
  'zlib.gzip("a", () => {})',
  "crypto.randomBytes(4, () => {})",
  "String(process.env.ADRIFT_DATA)",
  "if (echo === null) process.exit(0)",
  "Date.now()",
  "crypto.randomBytes(4)",
  "const { randomUUIDv7: draw } = crypto; draw()",
  'crypto.generateKeyPairSync("ed25519")',
  "globalThis.crypto.randomUUID()",
  "const { random } = Math; random()",
  "new Intl.DateTimeFormat().format()",
  "Temporal.Now.instant()",
  "console.time()",
  'zlib.ZipEntry.createSync("a", Buffer.alloc(1))',
  'if (echo === null) process.getBuiltinModule("node:sqlite")',
  "performance.now()",
  "return new Promise(() => {})",
  'Promise.reject(new Error("abandoned"))',
  "process.nextTick(() => {})",
  'queueMicrotask(() => {}); throw new Error("too early")',
])("%s needs processes", async (statement) => {
  expect(await verdictWith(statement)).toBeNull();
});

test.each(["fs", "node:child_process", "node:timers", "node:process"])(
  "an import of %s needs processes",
  async (name) => {
    expect(await verdictWith("", `import "${name}";`)).toBeNull();
  },
);

test.each([
  ["", "Math.sinh = () => 0.5;"],
  ["JSON.seen = echo", ""],
])("a change of a built-in object by `%s%s` needs processes, and is undone", async (statement, atTopLevel) => {
  const { sinh } = Math;
  expect(await verdictWith(statement, atTopLevel)).toBeNull();
  expect([Math.sinh, "seen" in JSON]).toEqual([sinh, false]);
});

test("a timer that no rule has found is caught when it starts", async () => {
  expect(await verdictWith('String.constructor("setTimeout(() => { throw new Error(); })")()')).toBeNull();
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

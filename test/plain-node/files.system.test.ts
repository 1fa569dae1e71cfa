/** Generated programs use files and their timestamps under plain Node and in the simulator. */

import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createModelRuns } from "../../controller/runs/tester/model-runs.fixture.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { batchesOf, createComparison, model, resultsIn } from "./batch.fixture.ts";

const { expectSame, expectAmong } = createComparison("files");
const { run, write, read } = createModelRuns();

/** `a` exists at the start, and so does the directory `d`. */
const path = fc.constantFrom("a", "a", "a", "b", "b", "d/c");
const directory = fc.constantFrom("d", "e", "e/f");
const text = fc.constantFrom("", "x", "long");
const one = fc.constant;

const onContent = fc.oneof(
  fc.tuple(fc.constantFrom("writeFile", "appendFile"), path, text),
  fc.tuple(one("readFile"), path),
  fc.tuple(one("truncate"), path, fc.nat(5)),
  fc.tuple(one("rename"), path, path),
  fc.tuple(one("unlink"), path),
);

const operation = fc.oneof(
  { weight: 6, arbitrary: onContent },
  {
    weight: 1,
    arbitrary: fc.tuple(
      one("writeFile"),
      path,
      text,
      fc.constantFrom("wx", "r+").map((flag) => ({ flag })),
    ),
  },
  { weight: 2, arbitrary: fc.tuple(one("writeOpen"), path, text, fc.constantFrom("w", "a", "r+", "r")) },
  { weight: 1, arbitrary: fc.tuple(one("writeStream"), path, text, fc.constantFrom("w", "a", "wx")) },
  { weight: 1, arbitrary: fc.tuple(fc.constantFrom("readStream", "size"), path) },
  { weight: 1, arbitrary: fc.tuple(one("mkdir"), directory, fc.record({ recursive: fc.boolean() })) },
  { weight: 1, arbitrary: fc.tuple(fc.constantFrom("rmdir", "readdir"), directory) },
  { weight: 1, arbitrary: fc.tuple(one("rm"), fc.oneof(path, directory), one({ recursive: true, force: true })) },
  { weight: 1, arbitrary: fc.tuple(one("rename"), directory, directory) },
  { weight: 1, arbitrary: fc.tuple(one("utimes"), path, one(1e9), fc.constantFrom(1e9, 1.5e9 + 0.25)) },
  { weight: 1, arbitrary: fc.tuple(one("chmod"), path, fc.constantFrom(0o600, 0o644)) },
);

function call(form: fc.Arbitrary<string>, operations: fc.Arbitrary<readonly unknown[]>): fc.Arbitrary<string> {
  return fc.tuple(form, operations).map((parts) => `folder.call(${JSON.stringify(parts.flat()).slice(1, -1)})`);
}

const sequences = fc
  .array(call(fc.constantFrom("sync", "callback", "promise"), operation), { minLength: 1, maxLength: 6 })
  .map((calls) =>
    [
      "const folder = library.createFolder();",
      ...calls.map((each) => `await folder.observe(() => ${each});`),
      "return [folder.seen, folder.contents()];",
    ].join("\n"),
  );

/** One operation has several system calls, and the other only one. Two long ones would have results too rare to find. */
const races = fc
  .tuple(
    call(fc.constantFrom("callback", "promise"), onContent),
    call(
      fc.constantFrom("callback", "promise"),
      fc.oneof(fc.tuple(fc.constantFrom("size", "unlink"), path), fc.tuple(one("rename"), path, path)),
    ),
  )
  .chain((calls) => fc.shuffledSubarray(calls, { minLength: 2 }))
  .map((calls) => `const folder = library.createFolder();\nreturn [await Promise.all([${calls}]), folder.contents()];`);

describe.skipIf(process.platform !== "linux")("files in the simulator and on Linux", () => {
  test("have the same contents and errors, and each operation sets the same timestamps from the clock", async () =>
    expectSame(await batchesOf(sequences, { quick: 100, thorough: 2_000 })));

  test("can have the same result when two operations race", async () =>
    expectAmong(await batchesOf(races, { quick: 50, thorough: 500 }), 30));
});

test("timestamps survive a crash, in the data directory and elsewhere, and a loading program may read them", async () => {
  write("model.mjs", model);
  write(
    "server.cjs",
    `const fs = require("node:fs");
    const paths = [process.env.ADRIFT_DATA + "/lock", ${JSON.stringify(join(temporaryFolder(), "lock"))}];
    const isFirst = !fs.existsSync(paths[0]);
    for (const path of isFirst ? paths : []) fs.writeFileSync(path, "");
    console.log("result " + JSON.stringify(paths.map((path) => Math.round((Date.now() - fs.statSync(path).mtimeMs) / 1e3))));
    require("node:http").createServer((_request, response) => response.end()).listen(process.env.PORT);`,
  );
  const faults = "faults: [{ fault: crash, target: n0, at: 2s, for: 1s }]";
  write("crash.yaml", `program: node server.cjs\nmodel: model.mjs\nnodes: 1\nduration: 4s\n${faults}\n`);
  expect(JSON.parse((await run("run crash.yaml --json")).out)).toMatchObject({ time: "virtual" });
  expect(resultsIn(read("n0.log"))).toEqual([
    [0, 0],
    [3, 3],
  ]);
});

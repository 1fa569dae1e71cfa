import { join } from "node:path";
import { expect, test } from "vitest";
import { startProgram } from "../../../../device/node/index.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { writeProject } from "../project.fixture.ts";
import { tryInProcess } from "./function-file.ts";

/** Starts two nodes of `node.mts`, and returns the `value` of each one's first answer; `null` if it needs processes. */
function answersOf(source: string, others: { readonly [path: string]: string } = {}, seed = 1) {
  const folder = temporaryFolder();
  writeProject(folder, { ...others, "node.mts": source });
  const ids = ["n1", "n2"];
  return tryInProcess({ path: join(folder, "node.mts"), name: "node.mts", folder }, async (program) =>
    ids.map((id) => {
      const { turn } = startProgram(program, { id, ids, saved: null, seed: `${seed}/${id}` });
      return turn(0, { src: "c1", dest: id, body: { type: "read", msg_id: 1 } }).messages[0]?.body["value"];
    }),
  );
}

const answering = (value: string) => `export default () => ({ read: () => ({ value: ${value} }) });`;

test("given variables in a program's file, its imports, its JSON and its environment, then each node has its own", async () => {
  const source = `import { seen } from "./seen"; import { list } from "./data.json";
    let count = 0;
    ${answering('[++count, seen.push(1), list.push(1), (process.env.TURNS = (process.env.TURNS ?? "") + "x").length]')}`;
  const others = { "seen.ts": "export const seen: number[] = [];", "data.json": '{ "list": [] }' };
  const own = [1, 1, 1, 1];
  expect(await answersOf(source, others)).toEqual([own, own]);
});

test("given Math.random, also outside of functions, then it follows each node's seed", async () => {
  const source = `const early = Math.random(); ${answering("[early, Math.random()]")}`;
  const first = await answersOf(source);
  expect(new Set(first?.flat()).size).toBe(4);
  expect(await answersOf(source)).toEqual(first);
  expect(await answersOf(source, {}, 2)).not.toEqual(first);
});

test("given imports of Node and of Adrift, then they work, as does import.meta", async () => {
  const source = `import path from "node:path"; import { errorCodes } from "adrift-raft/node";
    ${answering("[path.basename(import.meta.url), errorCodes.abort]")}`;
  expect((await answersOf(source))?.[0]).toEqual(["node.mts", 14]);
});

test("given a strict tsconfig.json beside the program, as in a learner's labs, then the program runs", async () => {
  expect(await answersOf(answering("7"), { "tsconfig.json": '{ "compilerOptions": { "strict": true } }' })).toEqual([
    7, 7,
  ]);
});

test.each([
  ["a package", 'import { next } from "ids";', "next()"],
  ["a global variable", "globalThis.count ??= 0;", "++globalThis.count"],
  ["CommonJS", 'import old from "./old.cjs";', "old"],
  ["a name that Node does not export", 'import { absent } from "node:path";', "typeof absent"],
  ["a second instance of a module", 'import { a } from "./a.mjs?1"; import { a as b } from "./a.mjs?2";', "a === b"],
])("given %s, then the nodes get processes", async (_, start, value) => {
  const others = {
    "node_modules/ids/index.js": "let last = 0; exports.next = () => ++last;",
    "old.cjs": "module.exports = 1;",
    "a.mjs": "export const a = {};",
  };
  expect(await answersOf(`${start} ${answering(value)}`, others)).toBeNull();
});

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startProgram } from "../../../../device/node/index.ts";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { loadProgram } from "./load-program.ts";

const folder = useTemporaryFolder();

/** Starts two nodes of a program, and returns the `value` of each one's first answer. */
async function answersOf(source: string) {
  writeFileSync(join(folder, "node.mts"), source);
  const program = await loadProgram(join(folder, "node.mts"), "node.mts");
  const ids = ["n1", "n2"];
  const values = ids.map((id) => {
    const { turn } = startProgram(program, { id, ids, saved: null, seed: 1 });
    return turn(0, { src: "c1", dest: id, body: { type: "read", msg_id: 1 } }).messages[0]?.body["value"];
  });
  return { values };
}

test("given variables in a program's file and in one that it imports, then each node has its own", async () => {
  writeFileSync(join(folder, "seen.ts"), "export const seen: number[] = [];");
  const source = `import { seen } from "./seen.ts";
    let count = 0;
    export default () => ({ read: () => ({ value: [++count, seen.push(1)] }) });`;
  const own = [1, 1];
  expect(await answersOf(source)).toEqual({ values: [own, own] });
});

test("given imports of a package, of Node and of Adrift, then they work, as does import.meta", async () => {
  mkdirSync(join(folder, "node_modules/seven"), { recursive: true });
  writeFileSync(join(folder, "node_modules/seven/package.json"), '{ "type": "module", "main": "main.js" }');
  writeFileSync(join(folder, "node_modules/seven/main.js"), "export default 7; export const eight = 8;");
  const { values } = await answersOf(`import seven, { eight } from "seven";
    import path from "node:path";
    import { errorCodes } from "adrift-raft/node";
    const value = [seven, eight, path.basename(import.meta.url), errorCodes.abort];
    export default () => ({ read: () => ({ value }) });`);
  expect(values[0]).toEqual([7, 8, "node.mts", 14]);
});

test("given await outside of a function, then the program runs, as the replay of an earlier run needs", async () => {
  expect(await answersOf("const value = await 7;\nexport default () => ({ read: () => ({ value }) });")).toEqual({
    values: [7, 7],
  });
});

test("given a strict tsconfig.json beside the program, as in a learner's labs, then the program runs", async () => {
  writeFileSync(join(folder, "tsconfig.json"), '{ "compilerOptions": { "strict": true } }');
  const { values } = await answersOf("export default () => ({ read: () => ({ value: 7 }) });");
  expect(values).toEqual([7, 7]);
});

/** A user's modules behave as under plain Node, and keep what a bundler would allow. */

import { realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { writeProject } from "../project.fixture.ts";
import { loadDefaultExport } from "./load-program.ts";

/** The default export of `main.ts`. */
function load(files: { readonly [path: string]: string }, folder = temporaryFolder()): Promise<unknown> {
  writeProject(folder, files);
  return loadDefaultExport(join(folder, "main.ts"), "main.ts");
}

const counter = "export let count = 0; export const add = (): number => ++count;";

test("each module knows its own place", async () => {
  const folder = realpathSync(temporaryFolder());
  const files = {
    "main.ts": 'export { default } from "./lib/places";',
    "lib/old.cjs": "exports.file = __filename;",
    "lib/places.ts": `import { fileURLToPath } from "node:url";
      import { file } from "./old.cjs";
      export default [fileURLToPath(import.meta.url), import.meta.filename, import.meta.dirname, __dirname,
        file, require.resolve("./old.cjs"), fileURLToPath(import.meta.resolve("./old.cjs"))];`,
  };
  const names = ["places.ts", "places.ts", "", "", "old.cjs", "old.cjs", "old.cjs"];
  expect(await load(files, folder)).toEqual(names.map((name) => join(folder, "lib", name)));
});

test.each([
  `await import(\`./plugins/\${name}.ts\`)`,
  'await import("./plugins/" + name + ".js")',
  'await import(new URL("plugins/" + name + ".ts", import.meta.url))',
  'await import("#plugins/" + name)',
  'require("./plugins/" + name)',
  'createRequire(import.meta.url)("./plugins/one.ts")',
])("%s shares modules with static imports", async (request) => {
  const files = {
    "package.json": '{ "imports": { "#plugins/*": "./plugins/*.ts" } }',
    "counter.ts": counter,
    "plugins/one.ts": 'import { add } from "../counter"; add();',
    "plugins/half-written.ts": "export const = ;",
    "main.ts": `import { createRequire } from "node:module"; import { count } from "./counter.js";
      const name = "one"; ${request}; export default count;`,
  };
  expect(await load(files)).toBe(1);
});

test("aliases, re-exported types, JSON, CommonJS and a linked workspace work", async () => {
  const folder = temporaryFolder();
  writeProject(folder, {
    "shared/package.json": '{ "main": "main.ts" }',
    "shared/main.ts": counter,
    "node_modules/a": "",
  });
  symlinkSync(join(folder, "shared"), join(folder, "node_modules/shared"), "junction");
  const files = {
    "tsconfig.json": '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    "src/index.ts": 'export { Options, Level } from "./types"; export * from "shared";',
    "src/types.ts": "export interface Options {} export const enum Level { high = 5 }",
    "src/data.json": '{ "size": 2 }',
    "src/old.js": 'module.exports = { valueOf: () => 3 }; if (!module.exports) require("missing");',
    "main.ts": `import { Level, add } from "@/index"; import data, { size } from "@/data.json"; import { valueOf as three } from "@/old";
      export default [Level.high, add(), data, size, three()];`,
  };
  expect(await load(files, folder)).toEqual([5, 1, { size: 2 }, 2, 3]);
});

test("modules run in Node's order, through cycles and top-level awaits", async () => {
  const files = {
    "order.ts": "export const order: string[] = [];",
    "a.ts": `import { order } from "./order"; import "./b"; export function hoisted() { return "await b"; } order.push("a");`,
    "b.ts": `import { order } from "./order"; import { hoisted } from "./a";
      for await (const text of [Promise.resolve(hoisted())]) order.push(await text);`,
    "main.ts": `import { order } from "./order"; await Promise.all([import("./a"), import("./b")]); export default order;`,
  };
  expect(await load(files)).toEqual(["await b", "a"]);
});

test.each([
  ['\nimport { sum } from "./counter"; export default sum;', /main\.ts:2: No matching export/],
  ['\nimport "./missing"; export default 1;', /main\.ts:2: Could not resolve "\.\/missing"/],
  ['import "./broken"; export default 1;', /broken\.ts:1: Expected identifier/],
  ['export default await import("./bro" + String("ken"));', /broken\.ts:1: Expected identifier/],
])("%j is refused with its line", async (source, message) => {
  await expect(load({ "counter.ts": counter, "broken.ts": "const = 1;", "main.ts": source })).rejects.toThrow(message);
});

/** What Adrift's hooks add to Node's loader. */

import { realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { writeProject } from "../project.fixture.ts";
import { loadExports, loadModel } from "./load-model.ts";

/** The default export of `main.ts`. */
function load(files: { readonly [path: string]: string }, folder = temporaryFolder()): Promise<unknown> {
  writeProject(folder, files);
  return loadExports(join(folder, "main.ts"), "main.ts").then((exported) => exported.default);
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
    "src/old.js": 'exports.valueOf = () => 3; if (!module.exports) require("missing");',
    "main.ts": `import { Level, add } from "@/index"; import data, { size } from "@/data.json"; import { valueOf as three } from "@/old";
      export default [Level.high, add(), data, size, three()];`,
  };
  expect(await load(files, folder)).toEqual([5, 1, { size: 2 }, 2, 3]);
});

test("decorators, JSX and `export =` work", async () => {
  const options = { experimentalDecorators: true, jsx: "react", jsxFactory: "h" };
  const files = {
    "tsconfig.json": JSON.stringify({ compilerOptions: options }),
    "view.tsx": "const h = (tag: string) => tag; export const view = <p />;",
    "old.cts": 'import path = require("node:path"); export = [path.basename(__filename), __filename in require.cache];',
    "main.ts": `import { view } from "./view"; import old from "./old.cjs";
      const marks: unknown[] = [];
      class Service { constructor(@((_a: unknown, _b: unknown, at: number) => void marks.push(at)) readonly size = 1) {} }
      export default [view, old, marks, new Service().size];`,
  };
  expect(await load(files)).toEqual(["p", ["old.cts", true], [0], 1]);
});

test.each(["{}", '{ "type": "commonjs" }'])(
  "under the package.json %s, JavaScript may mix both formats",
  async (manifest) => {
    const files = {
      "package.json": manifest,
      "node_modules/tools/get.js": "module.exports = 1;",
      "a.js": 'export { default } from "tools/get";',
      "b.js": 'import a from "./a"; module.exports = a + 1;',
      "c.mjs": 'export default [require("adrift-raft/node").errorCodes.abort, require.main === module];',
      "main.ts": 'import a from "./a"; import b from "./b"; import c from "./c.mjs"; export default [a, b, c];',
    };
    expect(await load(files)).toEqual([1, 2, [14, false]]);
  },
);

test.each([
  "module.exports = { size: 1, generate() {} };",
  'Object.defineProperty(exports, "__esModule", { value: true }); exports.default = { size: 1 }; exports.generate = () => {};',
])("the model %s has all its exports", async (source) => {
  const folder = temporaryFolder();
  writeProject(folder, { "model.cjs": source });
  const { exports } = await loadModel(join(folder, "model.cjs"), "model.cjs", () => undefined);
  expect(exports).toMatchObject({ default: { size: 1 }, generate: expect.any(Function) });
});

test("a model prints to the given function and cannot exit: while it loads, in a call, and in a timer", async () => {
  const folder = temporaryFolder();
  const source = `await null; console.log("loads");
    const leave = () => { console.error(1); process.exit(0); };
    export default [leave, () => new Promise((resolve) => setTimeout(resolve)).then(leave)];`;
  writeProject(folder, { "model.mjs": source });
  const printed: string[] = [];
  const ownConsole = console;

  const { exports, confined } = await loadModel(join(folder, "model.mjs"), "model.mjs", (text) => printed.push(text));

  const [leave, leaveLater] = Object(exports.default);
  expect(() => confined(leave)).toThrow("must not call process.exit");
  await expect(confined(leaveLater)).rejects.toThrow("must not call process.exit");
  expect(printed).toEqual(["loads\n", "1\n", "1\n"]);
  expect(console).toBe(ownConsole);
});

test.each([
  ['\nimport { sum } from "./counter"; export default sum;', /main\.ts:2: No matching export/],
  ['\nimport "./missing"; export default 1;', /main\.ts:2: Could not resolve "\.\/missing"/],
  ['import "./broken"; export default 1;', /broken\.ts:1: Expected identifier/],
  ['export default await import("./bro" + String("ken"));', /broken\.ts:1: Expected identifier/],
])("%j is refused with its line", async (source, message) => {
  await expect(load({ "counter.ts": counter, "broken.ts": "const = 1;", "main.ts": source })).rejects.toThrow(message);
});

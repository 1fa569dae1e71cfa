/** Modules that a compiler or a loader easily gets wrong. Each `main.js` exports a `result` that shows what has happened. */

/** A project under `"type": "module"`. Its `.js` files are also valid TypeScript. */
export type TrickyProject = {
  readonly files: { readonly "main.js": string; readonly [path: string]: string };
  /** Whether its nodes may share Adrift's process. */
  readonly fitsInProcess: boolean;
};

const counter = "export let count = 0; export const add = () => ++count;";
const attempt = "const attempt = (work) => { try { return work(); } catch (error) { return error.name; } };";
const order = "export const order = [];";

/** By what they try. */
export const trickyProjects: { readonly [title: string]: TrickyProject } = {
  "operators around a top-level await": {
    fitsInProcess: false,
    files: {
      "main.js": `const none = async () => undefined;
        const inner = async () => [(await none()) ?? 1, !(await none()), typeof (await none()), (await 2) ** 3];
        export const result = [(await none()) ?? 0, (await "") || "b", await inner(), "await x", "~-~~-~", /await /.source];`,
    },
  },
  "strings that look like compiled code": {
    fitsInProcess: true,
    files: {
      "main.js": `export const result = ['require("adrift-import:x")', "Promise.resolve().then(() => __toESM(require(", "import.meta"];`,
    },
  },
  "live bindings and re-exports": {
    fitsInProcess: true,
    files: {
      "counter.js": `${counter} export default "counter";`,
      "all.js": 'export * from "./counter.js"; export { default as name } from "./counter.js"; export const a = 1;',
      "main.js": `import name, { count } from "./counter.js"; import * as all from "./all.js"; ${attempt}
        all.add();
        export const result = [name, count, all.count, all.name, Object.keys(all), String(all[Symbol.toStringTag]), "toString" in all];`,
    },
  },
  "variables before their declaration": {
    fitsInProcess: true,
    files: {
      "early.js": `${attempt} export const early = [attempt(() => late), attempt(() => new Late()), attempt(() => typeof other)];
        const late = 1; class Late {} let other;`,
      "main.js": `import { early } from "./early.js"; ${attempt}
        export const result = [early, attempt(() => { undeclared = 1; }), attempt(() => { Object.freeze({ a: 1 }).a = 2; })];`,
    },
  },
  "names of functions and classes, and this": {
    fitsInProcess: true,
    files: {
      "other.js": "export class Entry {} export function self() { return typeof this; }",
      "main.js": `import { Entry as Other, self } from "./other.js";
        class Entry {}
        function read() { function read() {} class Entry {} return [read.name, Entry.name]; }
        const module = 1, exports = 2, require = 3, process = 4;
        export const result = [Entry.name, Other.name, read(), self(), typeof this, module + exports + require + process];`,
    },
  },
  "the order of modules, and Node's own": {
    fitsInProcess: true,
    files: {
      "order.js": order,
      "a.js": 'order.push("a"); import { order } from "./order.js"; import "./c.js";',
      "b.js": 'import "./c.js"; import { order } from "./order.js"; order.push("b");',
      "c.js": 'import { order } from "./order.js"; order.push("c");',
      "data.json": '{ "default": 1, "size": 2 }',
      "main.js": `import "./a.js"; import "./b.js"; import { order } from "./order.js";
        import data from "./data.json" with { type: "json" };
        import Emitter, { EventEmitter } from "node:events"; import path from "node:path";
        export const result = [order, data, Emitter === EventEmitter, path.parse(import.meta.url).name];`,
    },
  },
  "a cycle": {
    fitsInProcess: false,
    files: {
      "a.js": 'import { seen } from "./b.js"; export function hoisted() { return 1; } export const late = seen;',
      "b.js": `import { hoisted, late } from "./a.js"; ${attempt} export const seen = [hoisted(), attempt(() => late)];`,
      "main.js": 'export { late as result } from "./a.js";',
    },
  },
  "siblings that wait side by side": {
    fitsInProcess: false,
    files: {
      "order.js": order,
      "a.js":
        'import { order } from "./order.js"; order.push("a1"); for await (const each of ["a2"]) order.push(each);',
      "b.js": 'import { order } from "./order.js"; order.push("b1"); await null; order.push("b2");',
      "main.js": 'import "./a.js"; import "./b.js"; export { order as result } from "./order.js";',
    },
  },
  "computed imports, queries and failures": {
    fitsInProcess: false,
    files: {
      "counter.js": counter,
      "plugins/one.js": 'import { add } from "../counter.js"; add();',
      "throws.js": 'import { add } from "./counter.js"; add(); throw new RangeError();',
      "broken.js": "export const = ;",
      "main.js": `import { count } from "./counter.js";
        const failure = (name) => import(\`./\${name}.js\`).catch((error) => error.code ?? error.name);
        await import("./plugins/" + "one.js".trim());
        const failures = [await failure("throws"), await failure("throws"), await failure("broken"), await failure("absent")];
        const { value } = await import("data:text/javascript,export const value = 3");
        export const result = [count, failures, value, (await import("./fresh.mjs?1")) === (await import("./fresh.mjs?2"))];`,
      "fresh.mjs": "export {};",
    },
  },
  "import.meta, and no CommonJS": {
    fitsInProcess: false,
    files: {
      "lib/place.js": "export const { dirname, url } = import.meta;",
      "main.js": `import { basename } from "node:path"; import { dirname, url } from "./lib/place.js";
        export const result = [basename(dirname), new URL(".", url).href === import.meta.resolve("./lib/"),
          import.meta.resolve("fs"), typeof require, typeof __dirname, typeof module, typeof exports];`,
    },
  },
  "CommonJS, its cycles and its cache": {
    fitsInProcess: false,
    files: {
      "a.cjs":
        'exports.early = 1; exports.fromB = require("./b.cjs"); exports.late = 2; exports.isThis = this === exports;',
      "b.cjs": 'module.exports = [Object.keys(require("./a.cjs")), module.loaded, require.main === module]; return;',
      "sloppy.cjs": "with ({ a: 010 }) module.exports = { a, random: {}, hasCache: __filename in require.cache };",
      "babel.cjs": 'Object.defineProperty(exports, "__esModule", { value: true }); exports.default = 1;',
      "data.json": "[1]",
      "main.js": `import { createRequire } from "node:module";
        import a, { late } from "./a.cjs"; import babel from "./babel.cjs"; import sloppy from "./sloppy.cjs";
        import data from "./data.json" with { type: "json" };
        const require = createRequire(import.meta.url);
        const isShared = [require("./sloppy.cjs") === sloppy, require("./data") === data];
        delete require.cache[require.resolve("./sloppy.cjs")];
        export const result = [a, late, babel, sloppy, isShared, require("./sloppy.cjs") === sloppy];`,
    },
  },
  "packages that load the user's files": {
    fitsInProcess: false,
    files: {
      "node_modules/loader/package.json": '{ "exports": { "import": "./a.mjs", "require": "./a.cjs" } }',
      "node_modules/loader/a.mjs": 'export * from "./a.cjs"; export const kind = "import";',
      "node_modules/loader/a.cjs":
        "exports.importFile = (url) => import(url); exports.requireFile = (path) => require(path);",
      "counter.js": counter,
      "migration.js": `import { add } from "./counter.js"; const __dirname = import.meta.dirname;
        export default [add(), typeof __dirname];`,
      "main.js": `import { extname, join } from "node:path"; import { importFile, kind, requireFile } from "loader";
        import { add } from "./counter.js";
        const ending = extname(import.meta.filename);
        const imported = await importFile(new URL("counter" + ending, import.meta.url).href);
        const required = ["counter", "migration"].map((name) => requireFile(join(import.meta.dirname, name + ending)));
        add();
        export const result = [kind, imported.count, required[0].count, required[1].default, (await import("./migration.js")).default];`,
    },
  },
};

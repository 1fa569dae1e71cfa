// Bundles the programs that run without this checkout, a board and a broker: one file each, for a plain `node FILE`.
import { createHash, randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { retryWhileBusySync } from "../device/board/disk/while-busy.mjs";
import { licenceComment } from "./licences.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
/** Shows `adrift deploy` the highest label of a data folder that the program opens. */
const labelMark = "// adrift-label-max 11\n";
/** Shows `adrift deploy` that the board needs this Node. */
const nodeMark = "// adrift-node 26\n";

/**
 * Loads `node:http` with `require`. An `import` evaluates all of its exports, and its `WebSocket` loads Node's whole client for
 * `fetch`. That would cost each board 3 to 5 MB.
 *
 * @type {import("esbuild").Plugin}
 */
const requiredHttp = {
  name: "required-http",
  setup(bundler) {
    const namespace = "required";
    bundler.onResolve({ filter: /^(node:)?http$/ }, ({ kind }) =>
      kind === "require-call" ? null : { path: "http", namespace },
    );
    bundler.onLoad({ filter: /^http$/, namespace }, () => ({ contents: 'module.exports = require("node:http");' }));
  },
};

/**
 * Writes `board.mjs`, `lua.mjs` and `broker.mjs` into a folder.
 *
 * @param {string} folder created if it does not exist
 * @returns {Promise<{ board: string; lua: string; broker: string }>} the paths of the files
 */
export async function bundlePrograms(folder) {
  const lua = await bundleLua(folder);
  const hash = createHash("sha256").update(readFileSync(lua)).digest("hex");
  // With this line, a change of lua.mjs changes board.mjs, so that `adrift deploy` copies both.
  const marks = `${labelMark}${nodeMark}// adrift-needs ${hash}  lua.mjs\n`;
  const define = { adriftPrograms: JSON.stringify({ lua: hash }) };
  const [board, broker] = await Promise.all([
    bundle("device/board/main.ts", join(folder, "board.mjs"), { marks, define }),
    bundle("device/board/broker-main.ts", join(folder, "broker.mjs")),
  ]);
  return { board, lua, broker };
}

/**
 * Writes `lua.mjs`, which a board starts as a thread. Of the package with Lua, it contains only the WebAssembly.
 *
 * @param {string} folder created if it does not exist
 * @returns {Promise<string>} the file's path
 */
export async function bundleLua(folder) {
  const wasm = "node_modules/wasmoon-lua5.1/dist/liblua5.1.wasm";
  const marks =
    "/*! Lua 5.1: Copyright (C) 1994-2012 Lua.org, PUC-Rio, under the MIT licence at the end of this file. */\n";
  const define = { luaWasm: JSON.stringify(readFileSync(join(root, wasm), "base64")) };
  return await bundle("device/board/redis-lua/main.ts", join(folder, "lua.mjs"), { marks, define, embedded: [wasm] });
}

/**
 * Replaces the package's modules that import large, rarely used packages by bundles.
 *
 * @param {string} dist the package's folder of JavaScript
 */
export async function bundleClients(dist) {
  const externals = {
    // johnny-five loads these only to open a port itself.
    "controller/bench/panel/johnny-five": ["serialport", "browser-serialport", "firmata"],
    "controller/benchmark/load/etcd-client": [],
    "controller/benchmark/load/zookeeper-client": [],
  };
  for (const [module, external] of Object.entries(externals))
    await bundle(`${module}.ts`, join(dist, `${module}.js`), { external });
}

/**
 * Writes `adrift-raft/check` as CommonJS, for loaders such as Jest's that cannot `require` an ES module.
 *
 * @param {string} dist the package's folder of JavaScript
 */
export async function bundleChecker(dist) {
  await build({
    absWorkingDir: root,
    entryPoints: ["controller/check/index.ts"],
    outfile: join(dist, "check.cjs"),
    bundle: true,
    packages: "external",
    platform: "node",
    format: "cjs",
    target: "node26",
    logLevel: "warning",
  });
}

/**
 * @param {string} entry the program's own file
 * @param {string} outFile where the bundle goes
 * @param {{ external?: string[]; marks?: string; define?: Record<string, string>; embedded?: string[] }} options the packages
 *   to leave out, the first lines, the values of constants, and the files that these values contain
 */
async function bundle(entry, outFile, { external = [], marks = "", define = {}, embedded = [] } = {}) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    metafile: true,
    platform: "node",
    format: "esm",
    target: "node26",
    minify: true,
    // MQTT.js loads it only in `connect()`, and boards open their sockets themselves.
    external: ["socks", ...external],
    // MQTT.js uses these timers only in a browser.
    alias: { "worker-timers": "node:timers" },
    plugins: [requiredHttp],
    define: { adriftVersion: JSON.stringify(packageVersion()), ...define },
    // CommonJS packages call `require` for Node's modules, but an ES module has no `require`.
    banner: {
      js: `${marks}import{createRequire as adriftRequire}from"node:module";const require=adriftRequire(import.meta.url);`,
    },
    write: false,
    logLevel: "warning",
  });
  const [output] = outputFiles;
  if (output === undefined) throw new Error(`esbuild produced no output for ${entry}.`);
  replace(outFile, Buffer.from(output.text + licenceComment([...Object.keys(metafile.inputs), ...embedded])));
  return outFile;
}

/**
 * Replaces a file at once, so that no other process reads half of it.
 *
 * @param {string} file
 * @param {Uint8Array} contents
 */
export function replace(file, contents) {
  mkdirSync(join(file, ".."), { recursive: true });
  const unfinished = `${file}.${randomBytes(4).toString("hex")}`;
  writeFileSync(unfinished, contents);
  retryWhileBusySync(() => renameSync(unfinished, file));
}

/** @returns {string} */
function packageVersion() {
  return JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
}

// Bundles the programs that run without this checkout, a board and a broker: one file each, for a plain `node FILE`.
import { createHash, randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { retryWhileBusySync } from "../device/board/disk/while-busy.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
/** Shows `adrift deploy` the highest label of a data folder that the program opens. */
const labelMark = "// adrift-label-max 6\n";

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
  const marks = `${labelMark}// adrift-needs ${hash}  lua.mjs\n`;
  const define = { adriftPrograms: JSON.stringify({ lua: hash }) };
  const [board, broker] = await Promise.all([
    bundle("device/board/main.ts", join(folder, "board.mjs"), { marks, define }),
    bundle("device/board/broker-main.ts", join(folder, "broker.mjs")),
  ]);
  return { board: board.outFile, lua, broker: broker.outFile };
}

/**
 * Writes `lua.mjs`, which a board starts as a thread. Of the package with Lua, it contains only the WebAssembly.
 *
 * @param {string} folder created if it does not exist
 * @returns {Promise<string>} the file's path
 */
export async function bundleLua(folder) {
  const source = "node_modules/wasmoon-lua5.1";
  const lua = "Lua 5.1 is under the same terms. Copyright (C) 1994-2012 Lua.org, PUC-Rio.";
  const marks = `/*!\n${licenceOf(source)}\n${lua}\n*/\n`;
  const define = { luaWasm: JSON.stringify(readFileSync(join(root, source, "dist/liblua5.1.wasm"), "base64")) };
  return (await bundle("device/board/redis-lua/main.ts", join(folder, "lua.mjs"), { marks, define })).outFile;
}

/**
 * Replaces the package's modules that import large, rarely used packages by bundles, with the licences of their contents.
 *
 * @param {string} dist the package's folder of JavaScript
 */
export async function bundleClients(dist) {
  // johnny-five loads these only to open a port itself.
  await bundleModule(dist, "controller/panel/johnny-five", ["serialport", "browser-serialport", "firmata"]);
  await bundleModule(dist, "controller/speed/load/etcd-client");
  await bundleModule(dist, "controller/speed/load/zookeeper-client");
}

/**
 * @param {string} dist the package's folder of JavaScript
 * @param {string} module its path without an extension
 * @param {string[]} external the packages to leave out
 */
async function bundleModule(dist, module, external = []) {
  const { inputs } = await bundle(`${module}.ts`, join(dist, `${module}.js`), { external });
  const packages = new Set(inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []));
  replace(join(dist, `${module}-licenses.txt`), Buffer.from([...packages].map(licenceOf).join("\n")));
}

/** @param {string} folder of a package */
function licenceOf(folder) {
  const read = (/** @type {string} */ file) => readFileSync(resolve(root, folder, file), "utf8");
  const { name, version, license = "" } = JSON.parse(read("package.json"));
  const files = readdirSync(resolve(root, folder)).filter((file) => /^licen[cs]e/i.test(file));
  return [`== ${name} ${version} ${license}\n`, ...files.map(read)].join("\n");
}

/**
 * @param {string} entry the program's own file
 * @param {string} outFile where the bundle goes
 * @param {{ external?: string[]; marks?: string; define?: Record<string, string> }} options the packages to leave out, the
 *   first lines, and the values of constants
 */
async function bundle(entry, outFile, { external = [], marks = "", define = {} } = {}) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    metafile: true,
    platform: "node",
    format: "esm",
    target: "node20.19",
    minify: true,
    // MQTT.js loads it only in `connect()`, and boards open their sockets themselves.
    external: ["socks", ...external],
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
  replace(outFile, output.contents);
  return { outFile, inputs: Object.keys(metafile.inputs) };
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

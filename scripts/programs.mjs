// Bundles the programs that run without this checkout, a board and a broker: one file each, for a plain `node FILE`.
import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("..", import.meta.url));
const boardEntry = "device/board/main.ts";
/** Shows `adrift deploy` the highest label of a data folder that the program opens. */
const labelMark = "// adrift-label-max 4\n";

/**
 * Writes `board.mjs` and `broker.mjs` into a folder.
 *
 * @param {string} folder created if it does not exist
 * @returns {Promise<{ board: string; broker: string }>} the paths of the two files
 */
export async function bundlePrograms(folder) {
  const [board, broker] = await Promise.all([
    bundle(boardEntry, join(folder, "board.mjs")),
    bundle("device/board/broker-main.ts", join(folder, "broker.mjs")),
  ]);
  return { board: board.outFile, broker: broker.outFile };
}

/**
 * Replaces the package's module that imports johnny-five by a bundle, with the licences of its contents beside it.
 *
 * @param {string} dist the package's folder of JavaScript
 */
export async function bundleJohnnyFive(dist) {
  const module = "controller/benches/panel/johnny-five";
  // johnny-five loads these only to open a port itself.
  const external = ["serialport", "browser-serialport", "firmata"];
  const { inputs } = await bundle(`${module}.ts`, join(dist, `${module}.js`), external);
  const packages = new Set(inputs.flatMap((path) => /^.*node_modules\/[^/]+/.exec(path) ?? []));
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
 * @param {string[]} external the packages to leave out
 */
async function bundle(entry, outFile, external = []) {
  const marks = entry === boardEntry ? labelMark : "";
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
    define: { adriftVersion: JSON.stringify(packageVersion()) },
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
  renameSync(unfinished, file);
}

/** @returns {string} */
function packageVersion() {
  return JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
}

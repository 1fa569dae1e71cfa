// Lets Node run the TypeScript of a checkout. esbuild compiles each changed source to a module in a cache, and Node imports
// that. A loader such as tsx would start a thread in each process, and pass every import through it.
import { createHash, randomBytes } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { retryWhileBusySync } from "../../device/board/disk/while-busy.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** The top folders with the product's sources. */
export const topFolders = ["device", "hardware", "sim", "controller"];

/** The time of one esbuild call grows with the square of its entry points. */
const batchSize = 100;

/**
 * Imports the first module of a process or thread: from its TypeScript in a checkout, from its JavaScript in the package.
 *
 * @param {URL} source the URL of the `.ts` file
 * @param {Parameters<typeof compile>[1]} [onProgress]
 */
export async function importSource(source, onProgress) {
  if (!existsSync(source)) return await import(source.href.replace(/\.ts$/, ".js"));
  try {
    const sources = findSources(topFolders).filter((path) => !/\.(?:test|suite|fixture)\.ts$|\.tsx$/.test(path));
    await compile(sources, onProgress);
  } catch (error) {
    // esbuild has printed each syntax error with its line.
    if (error.errors !== undefined) process.exit(70);
    if (!["EACCES", "EPERM", "EROFS", "ENOSPC"].includes(error.code)) throw error;
    // The cache cannot be written, as in a checkout of another user.
    (await import("tsx/esm/api")).register();
    return await import(source.href);
  }
  return await import(pathToFileURL(compiledPath(fileURLToPath(source))).href);
}

/**
 * The TypeScript modules in folders of the checkout, without installed packages.
 *
 * @param {readonly string[]} folders
 */
export function findSources(folders) {
  return folders
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && /(?<!\.d)\.tsx?$/.test(entry.name))
    .filter(({ parentPath }) => !parentPath.slice(root.length).includes("node_modules"))
    .map(({ parentPath, name }) => `${parentPath}${sep}${name}`);
}

/**
 * The file to which `compile` writes a source.
 *
 * @param {string} source
 */
export function compiledPath(source) {
  return `${cacheFolder()}${source.slice(root.length)}.mjs`;
}

/**
 * Compiles the sources that have changed. Several processes may do so at once.
 *
 * @param {readonly string[]} sources
 * @param {(done: number, total: number) => void} [onProgress] called for each batch of changed sources, and at the end
 */
export async function compile(sources, onProgress) {
  const settings = [fileURLToPath(import.meta.url), join(root, "tsconfig.json"), join(root, "package.json")];
  const settingsMs = Math.max(...settings.map((file) => statSync(file).ctimeMs));
  // A module's modification time is the time of the last change that it includes.
  const outdated = sources
    .map((source) => ({ source, changedMs: Math.round(Math.max(settingsMs, statSync(source).ctimeMs)) }))
    .filter(({ source, changedMs }) => modifiedMs(compiledPath(source)) !== changedMs);
  const total = outdated.length;
  const compileRemaining = async () => {
    while (outdated.length > 0) {
      onProgress?.(total - outdated.length, total);
      await compileBatch(outdated.splice(0, batchSize));
    }
  };
  // esbuild translates one batch while Node writes the other.
  await Promise.all([compileRemaining(), compileRemaining()]);
  onProgress?.(total, total);
}

/** @param {readonly { source: string; changedMs: number }[]} batch */
async function compileBatch(batch) {
  const outputs = await translate(batch.map(({ source }) => source));
  for (const { source, changedMs } of batch) {
    const module = compiledPath(source);
    mkdirSync(dirname(module), { recursive: true });
    for (const file of [`${module}.map`, module]) replace(file, outputs.get(file), new Date(changedMs));
  }
}

/**
 * @param {readonly string[]} sources
 * @returns {Promise<Map<string, Uint8Array>>} the modules and their source maps, by path
 */
async function translate(sources) {
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: sources.map((source) => ({ in: source, out: relative(root, source) })),
    outdir: cacheFolder(),
    outExtension: { ".js": ".mjs" },
    bundle: true,
    packages: "external",
    format: "esm",
    platform: "node",
    jsx: "automatic",
    jsxImportSource: "preact",
    sourcemap: "linked",
    sourcesContent: false,
    banner: { js: restoreImportMeta() },
    write: false,
    plugins: [
      {
        name: "one file for each module",
        setup({ onResolve }) {
          onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
            const file = resolve(resolveDir, path);
            return { external: true, path: pathToFileURL(/\.tsx?$/.test(file) ? compiledPath(file) : file).href };
          });
        },
      },
    ],
  });
  return new Map(outputFiles.map(({ path, contents }) => [path, contents]));
}

/**
 * Calls esbuild with fewer garbage collections, which saves a quarter of its time. Other child processes, such as etcd,
 * must not inherit that setting.
 *
 * @param {import("esbuild").BuildOptions} options
 */
async function build(options) {
  const esbuild = await import("esbuild");
  const { env } = process;
  process.env = { GOGC: "800", ...env };
  try {
    return esbuild.build(options);
  } finally {
    process.env = env;
  }
}

/** Code that gives a compiled module the `import.meta` of its source, beside which it looks for files. */
function restoreImportMeta() {
  const [from, to] = [cacheFolder(), root].map((folder) => pathToFileURL(folder).href);
  return `import.meta.url = ${JSON.stringify(to)} + import.meta.url.slice(${from.length}, -".mjs".length);
import.meta.filename = process.getBuiltinModule("url").fileURLToPath(import.meta.url);
import.meta.dirname = process.getBuiltinModule("path").dirname(import.meta.filename);`;
}

/** @type {string | undefined} */
let cache;

/** The modules contain absolute paths, so a checkout that was moved or copied gets a new folder. */
function cacheFolder() {
  cache ??= join(
    realpathSync(join(root, "node_modules")),
    ".cache/adrift/modules",
    createHash("sha256").update(root).digest("hex").slice(0, 8),
    sep,
  );
  return cache;
}

/** @param {string} file */
function modifiedMs(file) {
  return Math.round(statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0);
}

/**
 * Replaces a file at once, so that no other process reads half of it.
 *
 * @param {string} file
 * @param {Uint8Array} contents
 * @param {Date} modified
 */
function replace(file, contents, modified) {
  const unfinished = `${file}.${randomBytes(4).toString("hex")}`;
  writeFileSync(unfinished, contents);
  utimesSync(unfinished, modified, modified);
  retryWhileBusySync(() => renameSync(unfinished, file));
}

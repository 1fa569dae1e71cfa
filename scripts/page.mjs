// Bundles the page: the program of the tab, the simulator for its worker, the style sheet, and the font with its licence.
// `node scripts/page.mjs [FOLDER]` writes them to `dist/page`, or to another folder.
import { readFileSync, statSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { build } from "esbuild";
import { licenceComment } from "./licences.mjs";
import { replace } from "./programs.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const font = "node_modules/@fontsource-variable/atkinson-hyperlegible-next";
/** The range of weights in the style sheet. Without the others, the font is a third smaller. */
const weights = { min: 420, max: 700 };
/**
 * ASCII, the letters of Western European names, and the symbols that the page uses. For others, browsers use another
 * font.
 */
const characters = `${codes(0x20, 0x7e)}${codes(0xc0, 0xff)}\u00a0§±µ·–—‘’“”…€−`;

/**
 * Makes a bundle reuse the packages that the page has already loaded.
 *
 * @type {import("esbuild").Plugin}
 */
const packagesOfPage = {
  name: "packages of the page",
  setup({ onResolve, onLoad }) {
    const filter = /^(preact|preact\/hooks|@preact\/signals-core)$/;
    onResolve({ filter }, ({ path }) => ({ path, namespace: "page" }));
    onLoad({ filter, namespace: "page" }, ({ path }) => {
      return { contents: `module.exports = adriftPackages[${JSON.stringify(path)}];` };
    });
  },
};

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const { path, contents } of await bundlePage(resolve(process.argv[2] ?? join(root, "dist/page")))) {
    process.stdout.write(`${relative(".", path)}: ${contents.length} bytes\n`);
  }
}

/**
 * Bundles the page and writes its files to a folder.
 *
 * @param {string} folder created if it does not exist
 * @returns {Promise<readonly { path: string; contents: Uint8Array }[]>} the files
 */
export async function bundlePage(folder) {
  const fontFile = join(folder, "font.woff2");
  const outputs = await Promise.all([
    bundle(folder, {
      tab: "controller/page/tab/main.tsx",
      worker: "controller/page/worker/entry.ts",
      "whole-worker": "controller/page/worker/whole-entry.ts",
      page: "controller/page/tab/page.css",
      extras: "controller/page/tab/extras.css",
      stories: "controller/page/tab/stories/stories.css",
      walkthrough: "controller/page/walkthrough/main.tsx",
      "walkthrough-style": "controller/page/walkthrough/walkthrough.css",
      work: "controller/page/labs/store/entry.ts",
      access: "controller/page/tab/access/entry.ts",
      "access-style": "controller/page/tab/access/locked.css",
    }),
    bundle(
      folder,
      { extras: "controller/page/tab/extras-entry.tsx", stories: "controller/page/tab/stories/entry.tsx" },
      { plugins: [packagesOfPage] },
    ),
    reduceFont(fontFile).then((contents) => ({ path: fontFile, contents })),
  ]);
  const files = [
    ...outputs.flat(),
    { path: join(folder, "font-license.txt"), contents: readFileSync(join(root, font, "LICENSE")) },
  ];
  for (const { path, contents } of files) replace(path, contents);
  return files;
}

/**
 * Bundles for browsers, and appends the licences.
 *
 * @param {string} folder
 * @param {Record<string, string>} entryPoints the sources by the names of their bundles
 * @param {Pick<import("esbuild").BuildOptions, "plugins" | "define" | "external">} options
 */
export async function bundle(folder, entryPoints, options = {}) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints,
    outdir: folder,
    bundle: true,
    metafile: true,
    external: ["font.woff2"],
    minify: true,
    charset: "utf8",
    platform: "browser",
    format: "iife",
    target: ["chrome140", "firefox140", "safari18.4"],
    jsx: "automatic",
    jsxImportSource: "preact",
    write: false,
    logLevel: "warning",
    ...options,
  });
  const inputs = new Map(Object.entries(metafile.outputs).map(([path, each]) => [basename(path), each.inputs]));
  return outputFiles.map(({ path, text }) => {
    const licences = licenceComment(Object.keys(inputs.get(basename(path)) ?? {}));
    return { path, contents: Buffer.from(text + licences) };
  });
}

/**
 * Returns the font with the weights and characters of the page.
 *
 * @param {string} earlier the font file of an earlier bundle, reused if possible, since subsetting takes a second
 * @returns {Promise<Uint8Array>}
 */
async function reduceFont(earlier) {
  const changedMs = Math.max(...["package.json", "scripts/page.mjs"].map((file) => statSync(join(root, file)).mtimeMs));
  if ((statSync(earlier, { throwIfNoEntry: false })?.mtimeMs ?? 0) > changedMs) return readFileSync(earlier);
  // Optimizing this WebAssembly would take twice as long as running it once.
  setFlagsFromString("--no-wasm-dynamic-tiering --no-wasm-tier-up");
  const { default: subsetFont } = await import("subset-font");
  const whole = readFileSync(join(root, font, "files/atkinson-hyperlegible-next-latin-wght-normal.woff2"));
  const keepFeatures = ["kern", "tnum"];
  return await subsetFont(whole, characters, { targetFormat: "woff2", variationAxes: { wght: weights }, keepFeatures });
}

/**
 * The characters with these codes.
 *
 * @param {number} first
 * @param {number} last
 */
function codes(first, last) {
  return String.fromCodePoint(...Array.from({ length: last - first + 1 }, (_, place) => first + place));
}

// Selects what the package has besides `bin` and `dist`: the manual, the files that users copy, and the targets of all links.
// npm packs these files from the checkout as they are, so their links cannot be rewritten. `files` in package.json names their
// top folders, and this script narrows each with an `.npmignore`, which Git ignores.
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { linksIn } from "./links.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

/** Their files are of use only together. */
const wholeFolders = [
  "device/program/adapters",
  "device/program/libraries",
  "hardware/benches",
  "hardware/firmware",
  "hardware/wiring",
];

const selected = withTargets([
  "README.md",
  "CHANGELOG.md",
  ...["docs", "hardware"].flatMap(documentsIn),
  ...wholeFolders.flatMap(sourcesIn),
]);
for (const top of JSON.parse(readFileSync(join(root, "package.json"), "utf8")).files) {
  if (top === "bin" || top === "dist" || !isFolder(top)) continue;
  const kept = selected.filter((path) => path.startsWith(`${top}/`)).map((path) => `!${path.slice(top.length)}\n`);
  writeFileSync(join(root, top, ".npmignore"), `# Written by scripts/manual-files.mjs.\n*\n${kept.join("")}`);
}

/**
 * Adds the files to which documents link. A tarball has no empty folders, so a linked folder brings its sources if it would
 * otherwise be empty. The sources of all linked folders would make the package too large.
 *
 * @param {readonly string[]} files
 * @returns {string[]}
 */
function withTargets(files) {
  // A set also visits what is added during the loop.
  const reached = new Set(files);
  for (const path of reached) {
    if (!path.endsWith(".md")) continue;
    for (const target of linksIn({ path, text: readFileSync(join(root, path), "utf8") })) reached.add(target.path);
  }
  const paths = [...reached];
  const isEmpty = (/** @type {string} */ folder) => !paths.some((path) => path.startsWith(`${folder}/`));
  return [...paths.filter((path) => !isFolder(path)), ...paths.filter(isFolder).filter(isEmpty).flatMap(sourcesIn)];
}

/** @param {string} folder */
function documentsIn(folder) {
  return readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".md"))
    .map((path) => `${folder}/${path.replaceAll("\\", "/")}`);
}

/**
 * The files directly in a folder, except tests. Only known endings count, because a checkout may also contain a user's keys.
 *
 * @param {string} folder
 */
function sourcesIn(folder) {
  return readdirSync(join(root, folder))
    .filter((name) => /^[\w-]+\.(?:tsx?|[cm]js|py|go|c|h|hex|svg|yaml|json)$|^Makefile$/.test(name))
    .map((name) => `${folder}/${name}`);
}

/** @param {string} path */
function isFolder(path) {
  return statSync(join(root, path), { throwIfNoEntry: false })?.isDirectory() === true;
}

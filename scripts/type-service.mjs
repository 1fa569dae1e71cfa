// Bundles the worker with TypeScript's language service, and the types that labs can use. It is larger than all other scripts
// of the page, so a checkout bundles it only when an editor asks for it: `node scripts/type-service.mjs FOLDER`.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, posix, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { bundle } from "./page.mjs";
import { replace } from "./programs.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
/** @type {typeof import("typescript-js")} With `import`, Node.js would first scan 9 MB for exports. */
const ts = createRequire(import.meta.url)("typescript-js");

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await bundleTypeService(resolve(process.argv[2] ?? join(root, "dist/page")));
}

/**
 * Writes the worker's script.
 *
 * @param {string} folder created if it does not exist
 */
export async function bundleTypeService(folder) {
  const entryPoints = { "labs-types": "controller/page/editor/types/worker-entry.ts" };
  const define = { adriftTypeSources: JSON.stringify(readTypeSources()) };
  // The virtual file system requires these only to read a real disk.
  const external = ["fs", "path"];
  for (const { path, contents } of await bundle(folder, entryPoints, { define, external })) replace(path, contents);
}

/** Reads the modules that labs may import and the standard library, with all files that these refer to. */
export function readTypeSources() {
  /** @type {Record<string, string>} */
  const files = {};
  const add = (/** @type {string} */ path) => {
    if (path in files) return;
    const text = readFileSync(
      join(root, path.startsWith("/lib.") ? "node_modules/typescript-js/lib" : "", path),
      "utf8",
    );
    // As with `JSON.parse`, learners know what they have saved, and should need no cast.
    files[path] = text.replace("readonly saved: Json;", "readonly saved: any;");
    const { importedFiles, libReferenceDirectives } = ts.preProcessFile(text);
    for (const { fileName } of importedFiles) add(posix.join(path, "..", fileName));
    for (const { fileName } of libReferenceDirectives) add(`/lib.${fileName}.d.ts`);
  };
  const { compilerOptions } = JSON.parse(readFileSync(join(root, "docs/labs/tsconfig.json"), "utf8"));
  const paths = Object.fromEntries(
    Object.entries(compilerOptions.paths).map(([name, [path]]) => [name, [posix.join("/docs/labs", path)]]),
  );
  const library = "lib.es2023.d.ts";
  for (const path of [`/${library}`, ...Object.values(paths).flat()]) add(path);
  return { files, paths, lib: [library] };
}

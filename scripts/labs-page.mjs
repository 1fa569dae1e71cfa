// Bundles the labs, the editor and the manual, which neither a report nor the page's first screen needs:
// `node scripts/labs-page.mjs FOLDER`.
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { builtInsOf } from "../controller/course/judge/built-ins.ts";
import { createGlobalObject } from "../controller/course/judge/realm.ts";
import { renderManual } from "./manual.mjs";
import { bundle } from "./page.mjs";
import { replace } from "./programs.mjs";

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundleLabsPage(resolve(process.argv[2] ?? "dist/page"));

/**
 * Writes the files to a folder.
 *
 * @param {string} folder created if it does not exist
 */
export async function bundleLabsPage(folder) {
  const scripts = {
    editor: "controller/page/editor/entry.ts",
    labs: "controller/page/labs/main.tsx",
    "labs-judge": "controller/page/labs/judge-entry.ts",
    "labs-tools": "controller/page/labs/tools-entry.ts",
  };
  const outputs = await Promise.all([
    bundle(folder, scripts, { define: { adriftBuiltIns: JSON.stringify(builtInsOf(createGlobalObject())) } }),
    bundle(folder, { labs: "controller/page/labs/labs.css" }),
  ]);
  for (const { path, contents } of outputs.flat()) replace(path, contents);
  for (const [name, pages] of Object.entries(renderManual())) {
    replace(join(folder, `${name}.json`), Buffer.from(JSON.stringify(pages)));
  }
}

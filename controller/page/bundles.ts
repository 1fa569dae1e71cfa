/** Reads the bundled files of the page. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { findBundle } from "../base/bundled.ts";
import { readOnce } from "./read-once.ts";

/** A file of the page, with its media type. */
export type SiteFile = { readonly type: string; readonly content: string | Uint8Array };

/** The files of the page, by their names. They refer to each other by relative links. */
export type Site = ReadonlyMap<string, SiteFile>;

const pageTypes = {
  "tab.js": "text/javascript; charset=utf-8",
  "worker.js": "text/javascript; charset=utf-8",
  "whole-worker.js": "text/javascript; charset=utf-8",
  "extras.js": "text/javascript; charset=utf-8",
  "stories.js": "text/javascript; charset=utf-8",
  "work.js": "text/javascript; charset=utf-8",
  "access.js": "text/javascript; charset=utf-8",
  "walkthrough.js": "text/javascript; charset=utf-8",
  "page.css": "text/css; charset=utf-8",
  "extras.css": "text/css; charset=utf-8",
  "stories.css": "text/css; charset=utf-8",
  "walkthrough-style.css": "text/css; charset=utf-8",
  "access-style.css": "text/css; charset=utf-8",
  "font.woff2": "font/woff2",
  "font-license.txt": "text/plain; charset=utf-8",
};

const labsTypes = {
  "editor.js": "text/javascript; charset=utf-8",
  "labs.js": "text/javascript; charset=utf-8",
  "labs-tools.js": "text/javascript; charset=utf-8",
  "labs-judge.js": "text/javascript; charset=utf-8",
  "labs.css": "text/css; charset=utf-8",
  "manual.json": "application/json; charset=utf-8",
  "sources.json": "application/json; charset=utf-8",
};

/** Reads the page's bundled files once, or again after a failure. An early call lets a checkout bundle beside other work. */
export const readPageBundle: () => Promise<Site> = readOnce(() => readBundle("scripts/page.mjs", pageTypes));

/** Reads the bundled files of the labs, the editor and the manual. */
export function readLabsBundle(): Promise<Site> {
  return readBundle("scripts/labs-page.mjs", labsTypes);
}

/** @param types The media types of the files that the script writes, by their names. */
async function readBundle(script: string, types: Readonly<Record<string, string>>): Promise<Site> {
  const sources = ["controller", "device", "docs", "hardware", "scripts", "sim"];
  const folder = await findBundle({ script, files: Object.keys(types), sources, folder: "page" });
  const files = Object.entries(types).map(async ([name, type]): Promise<[string, SiteFile]> => {
    return [name, { type, content: await readFile(join(folder, name)) }];
  });
  return new Map(await Promise.all(files));
}

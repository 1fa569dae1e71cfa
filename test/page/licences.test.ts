import { expect, test } from "vitest";
import type { OpenedRun } from "../../controller/page/film/opened.ts";
import { readSingleFile } from "../../controller/page/single-file.ts";
import { readSite } from "../../controller/page/site.ts";

/** The packages whose licence a text contains. */
const licensed = (text: string) => text.match(/(?<=^== )\S+(?=[^=]*Permission)/gm);

test("each script of the page contains the licences of its packages", async () => {
  const files = await readSite(null);
  const packages = { "tab.js": "preact", "editor.js": "@codemirror/view", "labs-tools.js": "sucrase" };
  for (const [script, name] of Object.entries(packages)) {
    expect(licensed(String(files.get(script)?.content))).toContain(name);
  }
});

test("the page in a report contains the licences of its scripts and its font", async () => {
  const html = await readSingleFile({ kind: "live" } as OpenedRun);
  expect(licensed(html)).toEqual(expect.arrayContaining(["preact", "@preact/signals-core"]));
  expect(html.includes("SIL OPEN FONT LICENSE")).toBe(true);
});

/** The whole page as one HTML document, which works from disk. */

import type { Walkthrough } from "../tester/report/walkthrough/model.ts";
import type { Site } from "./bundles.ts";
import type { OpenedRun } from "./film/opened.ts";
import { readWalkthroughPage } from "./walkthrough-site.ts";

/** @param opened The run with which the page opens. */
export async function readSingleFile(opened: OpenedRun): Promise<string> {
  // Imported lazily: it loads the whole simulator, which a walkthrough does not need.
  const { readPage } = await import("./site.ts");
  const site = await readPage(opened);
  const programs = [
    // The worker's script is embedded as plain text, until the page starts it.
    `<script type="text/plain" id="worker">${scriptOf(site, "whole-worker.js")}</script>`,
    // Inline the extras too, which a served page loads on demand.
    ...["tab.js", "extras.js"].map((name) => `<script>${scriptOf(site, name)}</script>`),
  ];
  return inlined(site, ["page.css", "extras.css"], programs.join("\n"));
}

/** The same for the walkthrough of a run with a model file. */
export async function readWalkthroughFile(walkthrough: Walkthrough): Promise<string> {
  const site = await readWalkthroughPage(walkthrough);
  return inlined(site, ["walkthrough-style.css"], `<script>${scriptOf(site, "walkthrough.js")}</script>`);
}

/** Replaces the style sheet and the script to which `index.html` links. */
function inlined(site: Site, styleSheets: readonly string[], programs: string): string {
  const font = `data:font/woff2;base64,${Buffer.from(site.get("font.woff2")?.content ?? "").toString("base64")}`;
  const rules = styleSheets.map((name) => textOf(site, name)).join("");
  const style = `<style>/* ${textOf(site, "font-license.txt")} */${rules.replace(/font\.woff2/, font)}</style>`;
  return textOf(site, "index.html")
    .replace(/<link rel="preload".*>\n/, "")
    .replace(/<link rel="stylesheet".*>/, () => style)
    .replace(/<script src=.*>/, () => programs);
}

/** Escapes sequences that would break a `<script>` element, without changing what the script does. */
function scriptOf(site: Site, name: string): string {
  return textOf(site, name).replaceAll("</script", "<\\/script").replaceAll("<!--", "<\\!--");
}

function textOf(site: Site, name: string): string {
  return String(site.get(name)?.content ?? "");
}

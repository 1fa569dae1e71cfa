/** The whole page as one HTML document, which works from disk. */

import type { OpenedRun } from "./film/opened.ts";
import { readPage, type SiteFile } from "./site.ts";

/** @param opened The run with which the page opens. */
export async function readSingleFile(opened: OpenedRun): Promise<string> {
  const site = await readPage(opened);
  const text = (name: string): string => String(site.get(name)?.content ?? "");
  const font = `data:font/woff2;base64,${base64Of(site.get("font.woff2"))}`;
  const fontLicence = `/* ${text("font-license.txt")} */`;
  const style = `<style>${fontLicence}${text("page.css").replace(/font\.woff2/, font)}${text("extras.css")}</style>`;
  const programs = [
    // The worker's script is embedded as plain text, until the page starts it.
    `<script type="text/plain" id="worker">${asScript(text("whole-worker.js"))}</script>`,
    // Inline the extras too, which a served page loads on demand.
    ...["tab.js", "extras.js"].map((name) => `<script>${asScript(text(name))}</script>`),
  ].join("\n");
  return text("index.html")
    .replace(/<link rel="preload".*>\n/, "")
    .replace('<link rel="stylesheet" href="page.css">', () => style)
    .replace('<script src="tab.js"></script>', () => programs);
}

/** Escapes sequences that would break a `<script>` element, without changing what the script does. */
function asScript(program: string): string {
  return program.replaceAll("</script", "<\\/script").replaceAll("<!--", "<\\!--");
}

function base64Of(file: SiteFile | undefined): string {
  return Buffer.from(file?.content ?? "").toString("base64");
}

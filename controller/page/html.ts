/** What the HTML files of all pages have in common. */

import type { SiteFile } from "./bundles.ts";
import { toPlainJson } from "./json.ts";

/** A document as a file of a site. */
export function htmlFile(content: string): SiteFile {
  return { type: "text/html; charset=utf-8", content };
}

/** An element with data for the page's program. */
export function dataElement(id: string, value: unknown): string {
  // Without "<", the text cannot end its element.
  return `<script type="application/json" id="${id}">${toPlainJson(value).replaceAll("<", "\\u003c")}</script>`;
}

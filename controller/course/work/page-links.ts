/** Keeps the links of a lab's pages working in the learner's folder. */

import { isAbsolute, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import type { Lab } from "../lab.ts";

/** The text of a page for its copy in `folder`. Links that leave the lab lead to Adrift's own files. */
export function withLinksFrom(folder: string, text: string, lab: Pick<Lab, "path">): string {
  return text.replaceAll(/(?<=\]\()\.\.\/[^#)]+/g, (link) => linkTo(join(lab.path, link), folder));
}

function linkTo(target: string, folder: string): string {
  const path = relative(folder, target);
  // The path is absolute if it is on another drive of Windows.
  const link = isAbsolute(path) ? pathToFileURL(path).href : path.split(/[\\/]/).map(encodeURIComponent).join("/");
  return link.replaceAll("(", "%28").replaceAll(")", "%29");
}

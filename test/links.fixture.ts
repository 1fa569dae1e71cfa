/** Checks the links of the documents in a checkout, or in an installed package. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { linksIn } from "../scripts/links.mjs";

/** Describes each link or image whose file or section is missing. The paths of `documents` are relative to `top`. */
export function deadLinks(top: string, documents: readonly string[]): readonly string[] {
  const texts = new Map(documents.map((path) => [path, readFileSync(join(top, path), "utf8")]));
  return [...texts].flatMap(([document, text]) =>
    linksIn({ path: document, text })
      .filter(({ path, section }) => !exists(top, path) || !hasSection(texts.get(path), section))
      .map(({ link }) => `${document} links to ${link}, which does not exist`),
  );
}

function exists(top: string, path: string): boolean {
  return !path.startsWith("..") && existsSync(join(top, path));
}

/** Whether a document has a heading with this name in links, as GitHub forms it. Other files have any. */
function hasSection(document: string | undefined, section: string): boolean {
  const text = document?.replaceAll(/^```.*?^```/gms, "");
  if (section === "" || text === undefined) return true;
  const headings = Array.from(text.matchAll(/^#+ (.*)$/gm), ([, heading = ""]) => heading.toLowerCase());
  return headings.some((heading) => heading.replaceAll(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-") === section);
}

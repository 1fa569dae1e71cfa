/** The Markdown files of the checkout, and their addresses on the site. All paths start at the root, and have slashes. */

import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

export const root: string = fileURLToPath(new URL("..", import.meta.url));

/** The files and folders with documents. Whatever else lies in a checkout is not published. */
export const published: readonly string[] = [
  "README.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "controller",
  "device",
  "docs",
  "hardware",
  "sim",
  "site",
];

export function read(path: string): string {
  return readFileSync(root + path, "utf8");
}

/** The documents below a folder, in the order of their addresses. */
export function documentsIn(folder: string): readonly string[] {
  return readdirSync(root + folder, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".md"))
    .map((path) => `${folder}/${path.replaceAll("\\", "/")}`)
    .sort((one, other) => (addressOf(one) < addressOf(other) ? -1 : 1));
}

/** The address of a document, a source file or a folder, below the site's base. */
export function addressOf(path: string): string {
  if (path.endsWith(".md")) return path.replace(/README\.md$/, "").replace(/\.md$/, ".html");
  // Some servers hide names that begin with a dot.
  return `source/${path.replace(/^\./, "dot-")}.html`;
}

/** The path whose source has this address, without `source/` and `.html`. */
export function sourceAt(name: string): string {
  return name.replace(/^dot-/, ".");
}

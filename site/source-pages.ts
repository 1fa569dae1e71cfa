/** Pages for the source files and folders to which documents link, so that these links need neither a repository nor a network. */

import { readdirSync, statSync } from "node:fs";
import { tsxLanguage, typescriptLanguage } from "@codemirror/lang-javascript";
import { yamlLanguage } from "@codemirror/lang-yaml";
import { classHighlighter, highlightCode } from "@lezer/highlight";
import { escaped } from "../controller/experiment/report/markup.ts";
import { addressOf, read, root } from "./documents.ts";

/** The pages by their addresses. A folder's page brings those of its files, except tests. */
export function sourcePages(linked: Iterable<string>, base: string): ReadonlyMap<string, string> {
  const pages = new Map<string, string>();
  // A set also visits what is added during the loop.
  const paths = new Set(linked);
  for (const path of paths) {
    if (path.endsWith(".md")) continue;
    const isFolder = statSync(root + path).isDirectory();
    const names = isFolder ? sourcesIn(path) : [];
    for (const name of names) paths.add(`${path}/${name}`);
    const links = names.map((name) => `<a href="${base}${addressOf(`${path}/${name}`)}">${escaped(name)}</a>`);
    pages.set(addressOf(path), pageOf(path, isFolder ? links.join("\n") : contentOf(path), base));
  }
  return pages;
}

/** Only by known endings: a folder of a checkout may also contain a user's keys. */
function sourcesIn(folder: string): readonly string[] {
  return readdirSync(root + folder, { withFileTypes: true })
    .filter((entry) =>
      (entry.isDirectory() ? /^[a-z\d-]+$/ : /^[\w-]+\.(tsx?|mjs|py|go|sh|c|css|svg|yaml|md)$/).test(entry.name),
    )
    .map(({ name }) => name);
}

const languages = { ".ts": typescriptLanguage, ".tsx": tsxLanguage, ".mjs": typescriptLanguage, ".yaml": yamlLanguage };

function contentOf(path: string): string {
  const text = read(path);
  if (path.endsWith(".svg")) return `<img alt="${escaped(path)}" src="data:image/svg+xml,${encodeURIComponent(text)}">`;
  const [, language] = Object.entries(languages).find(([ending]) => path.endsWith(ending)) ?? [];
  if (language === undefined) return escaped(text);
  const parts: string[] = [];
  const put = (code: string, classes: string): void => {
    const [kind] = /comment|keyword|string/.exec(classes) ?? [];
    parts.push(kind === undefined ? escaped(code) : `<span class="${kind}">${escaped(code)}</span>`);
  };
  highlightCode(text, language.parser.parse(text), classHighlighter, put, () => parts.push("\n"));
  return parts.join("");
}

function pageOf(path: string, content: string, base: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(path)} | Adrift</title>
<link rel="icon" href="data:,">
<style>
  :root { color-scheme: light dark; background: Canvas; padding: 0 16px }
  h1 { font: 600 18px system-ui; overflow-wrap: anywhere }
  pre { line-height: 1.5; overflow: auto }
  img { max-width: 100%; background: white }
  .comment { color: light-dark(#59636e, #9198a1) }
  .keyword { color: light-dark(#b3261e, #ff8b82) }
  .string { color: light-dark(#14538f, #a5d6ff) }
</style>
<main>
<h1><a href="${base}">Adrift</a> / ${escaped(path)}</h1>
<pre tabindex="0">${content}</pre>
</main>
</html>
`;
}

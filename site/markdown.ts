/** Makes Markdown that is written for a checkout work on the site. */

import { existsSync } from "node:fs";
import { posix } from "node:path";
import type { MarkdownEnv, MarkdownOptions, MarkdownRenderer } from "vitepress";
import { readCourse } from "../controller/course/syllabus/read-course.ts";
import { links } from "../controller/page/links.ts";
import { addressOf, root } from "./documents.ts";
import { entryPoints, libraryPage } from "./entry-points.ts";

const steps = readCourse().flatMap((chapter) => chapter.steps);

export const markdown: MarkdownOptions = {
  // The same names of sections as on GitHub.
  anchor: {
    slugify: (heading) =>
      heading
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
        .replaceAll(" ", "-"),
  },
  // It would take YAML's braces for attributes.
  attrs: { disable: true },
  theme: { light: "github-light-high-contrast", dark: "github-dark-high-contrast" },
  languageAlias: { edn: "clojure" },
  config: (renderer) =>
    void renderer.use(linkEntryPoints).use(rewriteLinks).use(linkCourse).use(openWithTable).use(demoteEmptyHeaders),
};

/** Markdown requires a table's header, but a screen reader would announce an empty one with each cell. */
function demoteEmptyHeaders({ core }: MarkdownRenderer): void {
  core.ruler.push("empty headers", ({ tokens }) => {
    for (const [at, token] of tokens.entries()) {
      if (token.tag === "th" && tokens[at + token.nesting]?.content === "") token.tag = "td";
    }
  });
}

/** The first page begins with the page's first screen, in place of the README's picture of it. */
function openWithTable({ core }: MarkdownRenderer): void {
  core.ruler.before("block", "first screen", (state) => {
    if (state.inlineMode || state.env.relativePath !== "index.md") return;
    const frame = '<iframe src="./page/?opening" title="Five simulated computers, whose cables you can cut"></iframe>';
    state.src = `${frame}\n\n${state.src.replace(/^!\[.*/m, "")}`;
  });
}

/** Only the site has the generated reference, so the table of entry points gets its links here. */
function linkEntryPoints({ core }: MarkdownRenderer): void {
  core.ruler.before("block", "entry points", (state) => {
    if (state.env.relativePath !== libraryPage) return;
    for (const { name, page } of entryPoints)
      state.src = state.src.replace(`| \`${name}\``, `| [\`${name}\`](/${page})`);
  });
}

function rewriteLinks({ core }: MarkdownRenderer): void {
  core.ruler.push("links of a checkout", ({ tokens, env }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const [, target, section = ""] = /^([^:#]+)(#.*)?$/.exec(token.attrGet("href") ?? "") ?? [];
      if (target === undefined) continue;
      const path = posix.resolve("/", posix.dirname(env.relativePath), decodeURI(target)).slice(1);
      if (!existsSync(root + path)) throw new Error(`${env.relativePath} links to ${target}, which does not exist.`);
      token.attrSet("href", baseFrom(env) + addressOf(path) + section);
      // With a target, the browser loads the address. VitePress's router has only the documents.
      if (!path.endsWith(".md")) token.attrSet("target", "_self");
    }
  });
}

/** Links the course's addresses, such as `#play`, and the text of each lab, to the page within the site. */
function linkCourse({ renderer: { rules }, utils: { escapeHtml } }: MarkdownRenderer): void {
  const link = (address: string, html: string, env: MarkdownEnv): string =>
    `<a href="${baseFrom(env)}page/${escapeHtml(address)}" target="_self">${html}</a>`;
  rules.code_inline = (tokens, at, _, env) => {
    const text = tokens[at]?.content ?? "";
    const code = `<code v-pre>${escapeHtml(text)}</code>`;
    return text === links.play || steps.some(({ address }) => address === text) ? link(text, code, env) : code;
  };
  rules["heading_close"] = (tokens, at, options, env, self) => {
    const end = self.renderToken(tokens, at, options);
    const address = steps.find(
      ({ lab, commands }) => !commands && env.relativePath === `docs/labs/${lab?.name}/index.md`,
    )?.address;
    if (tokens[at]?.tag !== "h1" || address === undefined) return end;
    return `${end}<p>${link(address, "Do this lab in your browser", env)}</p>`;
  };
}

/** The relative address of the site's base. */
function baseFrom({ relativePath }: MarkdownEnv): string {
  return `./${"../".repeat(relativePath.split("/").length - 1)}`;
}

// Renders the documents for the page, which shows them without a network and without a checkout.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import { Marked, Renderer } from "marked";

const root = fileURLToPath(new URL("..", import.meta.url));
/** The page also gets the source files and folders to which these documents link. Other such links become text. */
const ofCourse = /^device\/raft\/|^docs\/(guide\/|labs\/\d|architecture|divergence|reference\/algorithms)/;

/**
 * Renders all that can be reached from the manual's index and the README.
 *
 * @returns {Record<"manual" | "sources", Record<string, string>>} the HTML of documents and of other files, by their paths
 */
export function renderManual() {
  const paths = new Set(["docs/README.md", "README.md"]);
  const [manual, sources] = [new Map(), new Map()];
  for (const path of paths) {
    if (path.endsWith(".md")) manual.set(path, renderDocument(path, paths));
    else sources.set(path, renderSource(path));
  }
  return { manual: Object.fromEntries(manual), sources: Object.fromEntries(sources) };
}

/**
 * @param {string} path
 * @param {Set<string>} paths receives the targets of its links
 */
function renderDocument(path, paths) {
  const resolve = (/** @type {string} */ target) => posix.join(posix.dirname(path), decodeURI(target));
  /** @type {import("marked").RendererObject} */
  const renderer = {
    heading({ tokens, depth }) {
      const html = this.parser.parseInline(tokens);
      // The same names of sections as on GitHub.
      const name = html
        .toLowerCase()
        .replaceAll(/<.*?>|&#?\w+;|[^\p{L}\p{N} _-]/gu, "")
        .replaceAll(" ", "-");
      const level = Math.max(2, depth);
      return `<h${level} data-section="${name}">${html}</h${level}>`;
    },
    link({ href, tokens }) {
      if (href.includes(":")) return false;
      const text = this.parser.parseInline(tokens);
      const [file, ...section] = href.split("#");
      const target = file ? resolve(file) : path;
      const isWanted = target.endsWith(".md") || ofCourse.test(path);
      if (!isWanted || !statSync(root + target, { throwIfNoEntry: false })) return text;
      paths.add(target);
      return `<a href="#manual/${[target, ...section].join("#")}">${text}</a>`;
    },
    codespan({ text }) {
      if (!/^(#story|#try|labs\.html#[a-z]+)\/[a-z\d/-]+$/.test(text)) return false;
      return `<a href="${text.replace(/^#/, "index.html#")}"><code>${text}</code></a>`;
    },
    image(token) {
      // An animation would be too large to embed.
      if (token.href.includes(":") || token.href.endsWith(".gif")) return "";
      const type = posix.extname(token.href).slice(1).replace("svg", "svg+xml");
      token.href = `data:image/${type};base64,${readFileSync(root + resolve(token.href), "base64")}`;
      return false;
    },
  };
  return new Marked({ renderer }).parse(readFileSync(root + path, "utf8"), { async: false });
}

/** @param {string} path a file, or a folder to list */
function renderSource(path) {
  const file = root + path;
  const list = () => readdirSync(file).filter((name) => name !== ".npmignore");
  const text = statSync(file).isDirectory() ? list().join("\n") : readFileSync(file, "utf8");
  return `<h2>${path}</h2>${new Renderer().code({ type: "code", raw: text, text })}`;
}

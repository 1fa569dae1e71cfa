import { readdirSync } from "node:fs";
import { defineConfig, type Plugin } from "vitepress";
import { licenceComment } from "../../scripts/licences.mjs";
import { accessibleTheme } from "../accessible-theme.ts";
import { published, root } from "../documents.ts";
import { apiFolder } from "../entry-points.ts";
import { markdown } from "../markdown.ts";
import { search } from "../search.ts";
import { readSidebar } from "../sidebar.ts";

const licences: Plugin = {
  name: "licences",
  generateBundle(_options, files) {
    for (const file of Object.values(files)) if (file.type === "chunk") file.code += licenceComment(file.moduleIds);
  },
};

export default defineConfig({
  title: "Adrift",
  description: "Learn, teach and test distributed consensus",
  head: [["link", { rel: "icon", href: "data:," }]],
  srcDir: "..",
  srcExclude: readdirSync(root).flatMap((name) => (published.includes(name) ? [] : [name, `${name}/**`])),
  rewrites: (path) => path.replace(/README\.md$/, "index.md"),
  markdown,
  transformPageData: ({ relativePath }) => {
    if (relativePath.startsWith(apiFolder)) return { frontmatter: { pageClass: "api", prev: false, next: false } };
    return relativePath === "index.md"
      ? { frontmatter: { sidebar: false, aside: false, pageClass: "first-page" } }
      : {};
  },
  metaChunk: true,
  // The index of the search is large, but is loaded only for a search.
  vite: { publicDir: false, plugins: [licences, accessibleTheme], build: { chunkSizeWarningLimit: 2_000 } },
  themeConfig: {
    nav: [
      { text: "Course", link: "/page/", target: "_self" },
      { text: "Play", link: "/page/#play", target: "_self" },
      { text: "Labs", link: "/page/labs.html", target: "_self" },
      { text: "Manual", link: "/docs/" },
      { text: "Glossary", link: "/docs/glossary" },
    ],
    sidebar: readSidebar(),
    notFound: { quote: "Try the search.", linkText: "To the first page", linkLabel: "To the first page" },
    outline: [2, 3],
    search: { provider: "local", options: search },
  },
});

/** The sidebar has the sections and links of `docs/README.md`, which is the index in a checkout. */

import { posix } from "node:path";
import type { DefaultTheme } from "vitepress";
import { labsOf } from "../controller/course/syllabus/course.ts";
import { readCourse } from "../controller/course/syllabus/read-course.ts";
import { addressOf, documentsIn, read } from "./documents.ts";
import { entryPoints, libraryPage } from "./entry-points.ts";

type Item = DefaultTheme.SidebarItem;

/** The index names these only as a whole. */
const collections = ["docs/labs", "docs/decisions", "docs/reference/commands", "docs/reference/files"];
const labs = labsOf(readCourse());

export function readSidebar(): Item[] {
  const [, ...sections] = read("docs/README.md").split(/^## /m);
  return sections.flatMap((section, at) => {
    const links = section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm);
    const items = Array.from(links, ([, text = "", link = ""]) => itemOf(text, posix.join("docs", link)));
    return items.length === 0 ? [] : [{ text: section.slice(0, section.indexOf("\n")), items, collapsed: at > 0 }];
  });
}

function itemOf(text: string, path: string): Item {
  const item = path.endsWith(".md") ? { text, link: `/${addressOf(path)}` } : { text };
  if (path === libraryPage) return { ...item, items: entryPoints.map(({ name, page }) => itemOf(name, page)) };
  const folder = path.replace(/(?:\/README)?\.md$/, "");
  if (!collections.includes(folder)) return item;
  const members = documentsIn(folder)
    .filter((each) => each !== path)
    .sort((one, other) => placeOf(one) - placeOf(other));
  return { ...item, collapsed: true, items: members.map((each) => itemOf(titleOf(each), each)) };
}

/** Labs stand in the order of the course. Other documents keep theirs. */
function placeOf(path: string): number {
  return labs.findIndex(({ lab }) => path.startsWith(`docs/labs/${lab?.name}/`));
}

function titleOf(path: string): string {
  return /^#+ (.*)/m.exec(read(path))?.[1]?.replaceAll("`", "") ?? posix.basename(path, ".md");
}

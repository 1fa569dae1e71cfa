import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { findLab } from "../lab-folders.ts";
import { Workspace } from "../workspace.ts";
import { withLinksFrom } from "./page-links.ts";

test.each(["19", "23"])("each link in the learner's copy of lab %s leads to a file", (number) => {
  const workspace = new Workspace(findLab(number), join(temporaryFolder(), "lab"));
  workspace.prepare();
  const pages = readdirSync(workspace.path).filter((name) => name.endsWith(".md"));
  const text = pages.map((page) => readFileSync(join(workspace.path, page), "utf8")).join("\n");
  const links = text.match(/(?<=\]\()(?!https:)[^#)]+/g) ?? [];
  expect(links.length).toBeGreaterThan(3);
  expect(links.filter((link) => !existsSync(new URL(link, pathToFileURL(`${workspace.path}/`))))).toEqual([]);
});

test("given an installed package, then a link leads to its manual, and keeps its anchor", () => {
  const folder = temporaryFolder();
  const installed = join(folder, "Programs (x86)");
  const lab = { path: join(installed, "dist/docs/labs/19-raft") };
  expect(withLinksFrom(join(folder, "lab"), "[Go](../../../../docs/guide/go.md#locks) [next](2.md)", lab)).toBe(
    "[Go](../Programs%20%28x86%29/docs/guide/go.md#locks) [next](2.md)",
  );
});

import { symlinkSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { compileProject } from "../programs/modules/compile-project.ts";
import { writeProject } from "../programs/project.fixture.ts";
import { packProject } from "./project-shipment.ts";

const around = { "data/table.csv": "", ".env": "", "keys/a": "", "tls.pem": "", "runs/1/run.json": "" };
const findsFiles = "export default () => import.meta.url;";

/** What boards get for `node.ts`, apart from the launcher. */
async function shipped(source: string, folder = temporaryFolder(), warn = vi.fn()) {
  writeProject(folder, { ...around, "node.ts": source });
  const project = await compileProject({ path: join(folder, "node.ts"), name: "node.ts", folder });
  const { files } = await packProject(project, "node.ts", warn);
  const names = files.map(({ path, link }) => path.replace(".program/", "") + (link ? ` -> ${link}` : ""));
  return names.filter((name) => !name.startsWith(".adrift/")).toSorted();
}

test("a function that reads no files is sent with its modules alone", async () => {
  expect(await shipped("export default () => ({});")).toEqual(["node.ts"]);
});

test("a function that looks for files gets those around it, without results, hidden files and secrets", async () => {
  expect(await shipped(findsFiles)).toEqual(["data/table.csv", "node.ts"]);
});

test("imported and named packages are sent with their dependencies and links, and without the others", async () => {
  const folder = temporaryFolder();
  const store = "node_modules/.store/node_modules";
  writeProject(folder, {
    [`${store}/one/package.json`]: '{ "dependencies": { "two": "1" } }',
    [`${store}/one/index.js`]: "",
    [`${store}/one/test.pem`]: "",
    [`${store}/two/keys/index.js`]: "",
    "node_modules/named/index.js": "",
    "node_modules/unused/index.js": "",
  });
  symlinkSync(join(folder, store, "one"), join(folder, "node_modules/one"), "junction");
  expect(await shipped('import "one"; export default () => ({ target: "named" });', folder)).toEqual([
    "data/table.csv",
    "node.ts",
    `${store}/one/index.js`,
    `${store}/one/package.json`,
    `${store}/two/keys/index.js`,
    "node_modules/named/index.js",
    "node_modules/one -> .store/node_modules/one",
  ]);
});

test("too much around a function is an error if it looks for files there, and otherwise a warning", async () => {
  const folder = temporaryFolder();
  writeProject(folder, { "large.bin": "" });
  truncateSync(join(folder, "large.bin"), 65 << 20);
  await expect(shipped(findsFiles, folder)).rejects.toThrow(/with 65 MiB, but boards accept .* folder of its own/);
  const warn = vi.fn();
  expect(await shipped('import fs from "node:fs"; export default () => fs;', folder, warn)).toEqual(["node.ts"]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("runs without the files around its source"));
});

test("a function whose packages are too large is bundled, unless it looks for files", async () => {
  const folder = temporaryFolder();
  writeProject(folder, { "node_modules/huge/index.js": "exports.one = 1;", "node_modules/huge/large.bin": "" });
  truncateSync(join(folder, "node_modules/huge/large.bin"), 65 << 20);
  const warn = vi.fn();
  expect(await shipped('import { one } from "huge"; export default () => ({ one });', folder, warn)).toEqual([
    "program.mjs",
  ]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("So it is bundled"));
  await expect(shipped(`import "huge"; ${findsFiles}`, folder)).rejects.toThrow("With its packages");
});

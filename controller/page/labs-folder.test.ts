import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { findLab } from "../course/lab-folders.ts";
import { Workspace } from "../course/workspace.ts";
import { changeSchema, LabsFolder } from "./labs-folder.ts";

/** The file that an editor takes for the types of labs, after the page has read a folder whose settings name `types`. */
function typesAfterReading(types: string): string {
  const parent = temporaryFolder();
  const folder = join(parent, "my-labs");
  const settings = join(folder, "tsconfig.json");
  mkdirSync(folder);
  writeFileSync(settings, JSON.stringify({ compilerOptions: { paths: { "adrift-raft/labs": [types] } } }));
  new LabsFolder(parent).read();
  return resolve(folder, JSON.parse(readFileSync(settings, "utf8")).compilerOptions.paths["adrift-raft/labs"][0]);
}

test.each(["../controller/labs/types.ts", "../node_modules/adrift-raft/dist/controller/labs/types.d.ts"])(
  "editor settings of an earlier release, which name %s, find the types again",
  (types) => {
    expect(existsSync(typesAfterReading(types))).toBe(true);
  },
);

test("reading the folder keeps other editor settings", () => {
  expect(typesAfterReading("./my-types.ts")).toMatch(/my-types\.ts$/);
});

test("the page's first change to lab 23's copy of lab 19 is no conflict", () => {
  const folder = temporaryFolder();
  const labs = ["19", "23"].map(findLab);
  const [earlier, later] = labs.map((lab) => new Workspace(lab, join(folder, "my-labs", lab.name)));
  mkdirSync(earlier.path, { recursive: true });
  writeFileSync(join(earlier.path, "raft.ts"), "// my Raft");
  new LabsFolder(folder).write(changeSchema.parse({ id: `lab ${labs[1].name}`, source: "// with snapshots" }));
  expect([earlier.source, later.source]).toEqual(["// my Raft", "// with snapshots"]);
});

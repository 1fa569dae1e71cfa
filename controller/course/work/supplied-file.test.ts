import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { supplyFile } from "./supplied-file.ts";

function createTask() {
  const folder = temporaryFolder();
  const names = () => readdirSync(folder).filter((name) => !name.startsWith("."));
  const texts = () => names().map((name) => readFileSync(join(folder, name), "utf8"));
  return { path: join(folder, "README.md"), texts };
}

test("an unchanged file is updated without a copy", () => {
  const { path, texts } = createTask();
  for (const text of ["old task", "new task"]) supplyFile(path, text);
  expect(texts()).toEqual(["new task"]);
});

test("an edited file stays until there is a new text, and is then kept as a copy", () => {
  const { path, texts } = createTask();
  supplyFile(path, "old task");
  writeFileSync(path, "my notes");
  supplyFile(path, "old task");
  expect(texts()).toEqual(["my notes"]);
  supplyFile(path, "new task");
  expect(texts()).toEqual(["new task", "my notes"]);
});

test("files that Adrift has not written are each kept as a copy", () => {
  const { path, texts } = createTask();
  for (const number of [1, 2]) {
    writeFileSync(path, `notes ${number}`);
    supplyFile(path, `task ${number}`);
  }
  expect(texts()).toEqual(["task 2", "notes 1", "notes 2"]);
});

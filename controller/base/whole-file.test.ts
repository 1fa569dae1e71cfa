import { closeSync, openSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { createFile, replaceFile, unfinishedPath } from "./whole-file.ts";

function newPath(): string {
  const folder = temporaryFolder();
  return join(folder, "file");
}

test("a file that exists is not created again, and no other file is left", () => {
  const path = newPath();
  createFile(path, "first", 0o600);
  expect(() => createFile(path, "second", 0o600)).toThrow(expect.objectContaining({ code: "EEXIST" }));
  expect(readFileSync(path, "utf8")).toBe("first");
  expect(readdirSync(dirname(path))).toEqual(["file"]);
});

test("what a killed process with the same id has left does not count as the file", () => {
  const path = newPath();
  writeFileSync(unfinishedPath(path), "hal");
  createFile(path, "whole", 0o600);
  expect(readFileSync(path, "utf8")).toBe("whole");
});

// Windows does not replace an open file.
test.skipIf(process.platform === "win32")("a reader of a file that is replaced reads all of the old one", () => {
  const path = newPath();
  replaceFile(path, "the old text");
  const reader = openSync(path, "r");
  onTestFinished(() => closeSync(reader));
  replaceFile(path, "new");
  expect([readFileSync(reader, "utf8"), readFileSync(path, "utf8")]).toEqual(["the old text", "new"]);
});

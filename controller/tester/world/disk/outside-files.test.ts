import { resolve } from "node:path";
import { expect, test } from "vitest";
import type { OutsideUse } from "../../../../device/program/protocol/files.ts";
import { OutsideFiles } from "./outside-files.ts";

const kinds = ["read", "look", "list", "append", "write", "replace", "remove"] as const;

/** Parses uses such as "n0 replace /a". The word "new" marks a file without content, and "restarted" a node's second process. */
function usesOf(text: string): readonly OutsideUse[] {
  return text.split(", ").map((line) => {
    const [node = "", word, path = "", ...marks] = line.split(" ");
    const use = kinds.find((each) => each === word) ?? "begin";
    const wasEmpty = marks.includes("new") || undefined;
    return { node, start: marks.includes("restarted") ? 2 : 1, use, path: resolve(path), wasEmpty };
  });
}

const createFiles = () => new OutsideFiles(resolve("/test"));

test.each([
  ["a read of another node's file", "n0 replace /a, n1 read /a"],
  ["a read of a common log", "n0 append /a new, n1 append /a, n1 read /a"],
  ["a file whose existence is the data", "n0 append /a new, n1 look /a"],
  ["a listing of another node's files", "n0 replace /d/a, n1 list /d"],
  ["a file that another node has removed", "n0 remove /a, n1 look /a"],
  ["a folder as a lock", "n0 append /lock new, n0 remove /lock, n1 look /lock, n1 append /lock new"],
  ["a file in a folder that another node has renamed", "n0 replace /d, n1 read /d/a"],
  ["shared memory", "n0 replace /dev/shm/a, n1 read /dev/shm/a"],
])("%s is shared", (_what, uses) => {
  expect(createFiles().judgeRun(usesOf(uses)).sharing).toMatch(/^n1 has read .*, which n0 wrote/);
});

test.each([
  ["settings", "n0 read /a, n1 read /a"],
  ["a log whose size is checked", "n0 append /a new, n1 look /a, n1 append /a"],
  ["a common folder", "n0 append /d new, n1 look /d, n1 replace /d/b, n1 read /d/b"],
  ["a file that the reader has replaced", "n0 replace /a, n1 replace /a, n1 read /a"],
  ["a file that is new in this run", "n0 write /a new, n0 write /a, n0 read /a"],
  ["a loader's cache", "n0 replace /tmp/tsx-0/a, n1 read /tmp/tsx-0/a"],
])("%s is not shared", (_what, uses) => {
  expect(createFiles().judgeRun(usesOf(uses))).toEqual({ sharing: null, bypasses: [] });
});

test("data from before a run is found, whether this run or an earlier one writes the file", () => {
  expect(createFiles().judgeRun(usesOf("n0 read /a, n0 replace /a")).sharing).toContain("before this run");
  const files = createFiles();
  expect(files.judgeRun(usesOf("n0 replace /a")).sharing).toBeNull();
  expect(files.judgeRun(usesOf("n0 read /a")).sharing).toContain("before this run");
});

test.each([
  ["n0 look /d/a", true],
  ["n0 list /d", true],
  ["n0 look /d/a, n0 remove /d/a", false],
  ["n0 replace /d/a, n0 look /d/a", false],
])("after an earlier run has left /d/a, whether `%s` finds its data is %s", (uses, isFound) => {
  const files = createFiles();
  files.judgeRun(usesOf("n0 replace /d/a"));
  expect(files.judgeRun(usesOf(uses)).sharing !== null).toBe(isFound);
});

test("what a node's probe has created is not from before the run", () => {
  const files = createFiles();
  files.noteProbe(usesOf("n0 write /a new"));
  expect(files.judgeRun(usesOf("n0 read /a, n0 write /a")).sharing).toBeNull();
});

test("a read after a restart is a way around power cuts", () => {
  const { sharing, bypasses } = createFiles().judgeRun(usesOf("n0 replace /test/a, n0 read /test/a restarted"));
  expect([sharing, bypasses]).toEqual([null, [{ node: "n0", way: "outside files", file: resolve("/test/a") }]]);
});

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { findLab } from "../lab-folders.ts";
import { Workspace } from "../workspace.ts";
import { readProgramFiles } from "./program-files.ts";
import { readTraceback } from "./traceback.ts";

const lab = findLab("19");

/** A lab folder with all starting files and a model answer, and with these files of the learner. */
function workspaceWith(command: string, names: readonly string[]): Workspace {
  const workspace = new Workspace(lab, join(temporaryFolder(), lab.name));
  workspace.prepare();
  workspace.command = command.split(" ");
  workspace.prepareGo();
  workspace.showAnswer(".");
  for (const name of names) {
    mkdirSync(dirname(join(workspace.path, name)), { recursive: true });
    writeFileSync(join(workspace.path, name), name.includes(".") ? "mine\n" : "ELF\0\0\0");
  }
  return workspace;
}

test.each([
  ["raft.go", ["elect.go", "store/raft.go"], ["elect_test.go", "vendor/x/x.go", "notes.py"], "raft.go"],
  ["python3 main.py", ["main.py", "parts/log.py"], ["venv/lib/site-packages/x.py"], null],
  ["node main.js", ["main.js", "lib/log.mjs"], ["node_modules/x/x.js"], null],
  ["./raft", ["src/log.rs", "src/main.rs"], ["raft", "target/debug/x.rs"], null],
])("the program of `%s` has its own files, and no others", (command, own, others, start) => {
  const files = readProgramFiles(workspaceWith(command, [...own, ...others]));
  expect(files.map(({ name }) => name)).toEqual([...(start === null ? [] : [start]), ...own]);
});

test.each([
  ["store/raft.go", ["store/raft.go:7"]],
  ["/sandbox/store/log.go", ["store/log.go:7"]],
  ["raft/store/log.go", ["store/log.go:7"]],
  ["/sandbox/store/twin.go", []],
])("a panic in %s is at the places %j", (file, places) => {
  const { path } = workspaceWith("raft.go", ["store/raft.go", "store/log.go", "store/twin.go", "net/twin.go"]);
  const lines = ["panic: no", "goroutine 9 [running]:", "raft/store.Put(...)", `\t${file}:7 +0x1d`];
  expect(readTraceback(lines, path)?.places).toEqual(places);
});

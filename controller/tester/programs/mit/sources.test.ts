import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { collectSources, hasCourseRaft, whyNoSnapshots } from "./sources.ts";

const make = "func Make(peers []*labrpc.ClientEnd, me int,\n\tpersister *Persister, applyCh chan ApplyMsg) *Raft {}\n";

function raftFolderWith(files: Readonly<Record<string, string>>): string {
  const top = temporaryFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(top, name)), { recursive: true });
    writeFileSync(join(top, name), text);
  }
  return join(top, "raft");
}

test("given a module, then the copy has the imported packages on the same lines, and its version of the language", () => {
  const imports = 'import (\n\t"log" // not "m/log" :)\n\town "m/log"\n\t"m/labrpc"\n)\n';
  const { files } = collectSources(
    raftFolderWith({
      "go.mod": 'module "m"\n\ngo 1.15\n\nrequire example.com/checker v1.0.0\n',
      "raft/raft.go": `package raft\n${imports}const name = "m/log"\n${make}`,
      "raft/config.go": "package raft\nconst timeout = 300\n",
      "raft/test.go": 'package raft\nimport "testing"\n',
      "log/log.go": 'package log\nimport "m/labgob"\n',
      "kvraft/server.go": "package kvraft\n",
    }),
  );
  expect(Object.fromEntries(files)).toEqual({
    "go.mod": "module course\n\ngo 1.15\n",
    "raft/config.go": "package raft\nconst timeout = 300\n",
    "raft/raft.go": `package raft\nimport (\n\t"log" // not "m/log" :)\n\town "course/package1"\n\t"course/labrpc"\n)\nconst name = "m/log"\n${make}`,
    "package1/log.go": 'package log\nimport "course/labgob"\n',
  });
});

test("given an import of another module, then the copy keeps the requirements", () => {
  const module = "module m\n\ngo 1.22\n\nrequire example.com/logger v1.0.0\n";
  const raft = `package raft\nimport "example.com/logger"\n${make}`;
  const { files } = collectSources(raftFolderWith({ "go.mod": module, "go.sum": "sums", "raft/raft.go": raft }));
  expect([files.get("go.mod"), files.get("go.sum")]).toEqual([module.replace("module m", "module course"), "sums"]);
});

test.each([
  ["{\n\t// Your code here.\n\n}", "the method Snapshot is still empty"],
  ["{ rf.trim(index) }", null],
])("given a method Snapshot with the body %j, then the reason to skip snapshots is %j", (body, reason) => {
  const snapshot = `type ApplyMsg struct{ SnapshotValid bool; SnapshotIndex int }\nfunc (rf *Raft) Snapshot(index int, snapshot []byte) ${body}\n`;
  expect(whyNoSnapshots(collectSources(raftFolderWith({ "raft/raft.go": make + snapshot })))).toBe(reason);
});

test.each([
  ["if m.SnapshotValid && rf.CondInstallSnapshot(term, index, data) {}", true],
  ["if m.SnapshotValid {} // rf.CondInstallSnapshot(term, index, data)", false],
])("given tests with the line %j, then whether the service asks before it installs is %j", (line, asks) => {
  const folder = raftFolderWith({ "raft/raft.go": make, "raft/config.go": `import "testing"\n${line}\n` });
  expect(collectSources(folder).usesCondInstall).toBe(asks);
});

test("given another function Make, one in a comment, or one in a program with glue, then the folder has no Raft of the course", () => {
  expect(hasCourseRaft(raftFolderWith({ "raft/raft.go": `func Make(size int) {}\n/*\n${make}*/` }))).toBe(false);
  expect(hasCourseRaft(raftFolderWith({ "raft/raft.go": `package main\n${make}` }))).toBe(false);
  expect(hasCourseRaft(raftFolderWith({ "raft/raft.go": `package raft\n${make}` }))).toBe(true);
});

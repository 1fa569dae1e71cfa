import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { findLab } from "../lab-folders.ts";
import { Workspace } from "../workspace.ts";

const labs = ["19", "23"].map(findLab);

function learner() {
  const folder = temporaryFolder();
  const [earlier, later] = labs.map((lab) => new Workspace(lab, join(folder, "my-labs", lab.name)));
  return { earlier, later };
}

function write({ path }: Workspace, text: string, name = "raft.ts"): void {
  mkdirSync(dirname(join(path, name)), { recursive: true });
  writeFileSync(join(path, name), text);
}

test("lab 23 starts with the files and the command of lab 19, without its prediction and grade", () => {
  const { earlier, later } = learner();
  write(earlier, "# my log", "parts/log.py");
  earlier.command = ["python3", join(earlier.path, "raft.py")];
  earlier.predict("a");
  earlier.progress = { isPassed: true, earlier: null };
  later.prepare();
  expect(readFileSync(join(later.path, "parts/log.py"), "utf8")).toBe("# my log");
  expect(later.command).toEqual(["python3", join(later.path, "raft.py")]);
  expect([later.prediction, later.progress.isPassed, later.earlyNote]).toEqual([null, false, undefined]);
});

test("a learner who comes early gets the start of lab 19 and a note, and later their own work", () => {
  const { earlier, later } = learner();
  later.prepare();
  expect([later.source, earlier.exists]).toEqual([earlier.start, false]);
  expect(later.earlyNote).toContain("Finish lab 19 first");
  write(earlier, "// my Raft");
  later.prepare();
  expect(later.source).toBe("// my Raft");
});

test.each([true, false])("own code stays until the learner deletes it (after a copy: %s)", (isCopied) => {
  const { earlier, later } = learner();
  if (isCopied) later.prepare();
  write(later, "// with snapshots");
  later.prepare();
  later.editedFile.noteChange();
  write(earlier, "// my Raft");
  later.prepare();
  expect(later.source).toBe("// with snapshots");
  rmSync(later.editedFile.path);
  later.prepare();
  later.editedFile.noteChange();
  expect([earlier.source, later.source]).toEqual(["// my Raft", "// my Raft"]);
  expect(later.editedFile.versions).toMatchObject([{ source: "// with snapshots" }]);
});

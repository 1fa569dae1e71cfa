import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { findLab } from "../lab-folders.ts";
import { readProgram } from "../lab-programs.ts";
import { LabSession, storeVerdict } from "../session.ts";
import { Workspace } from "../workspace.ts";

const passed = { results: [], failure: null };
const follower = { onProgress() {}, isCancelled: () => false };

function prepared(number: string) {
  const lab = findLab(number);
  const workspace = new Workspace(lab, join(temporaryFolder(), "my-labs", lab.name));
  workspace.prepare();
  const file = join(workspace.path, lab.file);
  writeFileSync(file, readProgram(lab, `answer/${lab.file}`));
  /** All checks pass, and `meanwhile` runs during each. */
  const grade = (meanwhile = () => {}) => {
    const ask = () => {
      meanwhile();
      return Promise.resolve(passed);
    };
    return new LabSession(lab, workspace, { ask, interrupt() {} }).grade(follower);
  };
  return { workspace, file, grade };
}

test("a pass counts only for its code, whatever the line ends, and again after an edit is undone", async () => {
  const { workspace, file, grade } = prepared("8");
  const source = readFileSync(file, "utf8");
  await grade();
  const passesWith = (text: string) => {
    writeFileSync(file, text);
    return workspace.isPassed;
  };
  expect([`${source}}`, source, source.replaceAll("\n", "\r\n")].map(passesWith)).toEqual([false, true, true]);
});

test("code that is saved during the checks does not get the pass of the code before it", async () => {
  const { workspace, file, grade } = prepared("8");
  await grade(() => appendFileSync(file, "// more\n"));
  expect(workspace.isPassed).toBe(false);
});

test("a change to an imported file ends the pass, and one to another file does not", async () => {
  const { workspace, file, grade } = prepared("8");
  writeFileSync(file, 'export * from "../shared.ts";');
  writeFileSync(join(workspace.path, "../shared.ts"), "export const leaseUntil = () => 0;");
  await grade();
  writeFileSync(join(workspace.path, "notes.ts"), "// an idea");
  expect(workspace.isPassed).toBe(true);
  appendFileSync(join(workspace.path, "../shared.ts"), "// more");
  expect(workspace.isPassed).toBe(false);
});

test("a pass in one language does not count for another, nor for changed code", async () => {
  const { workspace, grade } = prepared("19");
  await grade();
  workspace.command = ["python3", "raft.py"];
  expect(workspace.isPassed).toBe(false);
  storeVerdict(workspace, workspace.identify(workspace.source, ["raft.py"]), passed);
  expect(workspace.isPassed).toBe(true);
  appendFileSync(join(workspace.path, "raft.py"), "# more\n");
  expect(workspace.isPassed).toBe(false);
});

test.each(["8", "19"])("a pass of lab %s that an earlier release has stored lasts until the code changes", (number) => {
  const { workspace, file } = prepared(number);
  workspace.command = number === "19" ? ["python3", "raft.py"] : null;
  workspace.codeFile().noteChange();
  writeFileSync(join(workspace.path, ".progress.json"), '{"isPassed":true,"earlier":null}\n');
  expect(workspace.isPassed).toBe(true);
  workspace.upgradeProgress();
  expect(workspace.isPassed).toBe(true);
  appendFileSync(file, "}");
  workspace.codeFile().noteChange();
  expect(workspace.isPassed).toBe(false);
});

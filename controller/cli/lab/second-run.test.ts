import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { allChecks } from "../../labs/checks.ts";
import { grade } from "../../labs/grade.ts";
import { findLab } from "../../labs/lab-folders.ts";
import { Workspace } from "../../labs/workspace.ts";
import { storeStandInRun } from "../../runs/stand-in-run.fixture.ts";
import { createRunWatch } from "./second-run.ts";

const shell = createTestShell();
const { folder, adrift } = shell;
afterAll(() => shell.remove());

test("given runs of a lab's experiment, then only one on a real bench, of the file as it is now, counts", async () => {
  const lab = findLab("3");
  const workspace = new Workspace(lab, join(folder, "my-labs", lab.name));
  workspace.prepare();
  const noteRuns = createRunWatch(workspace, folder);
  const comparison = async (): Promise<readonly string[] | null> => {
    noteRuns();
    const code = await workspace.bundle();
    if ("problem" in code) throw new Error(code.problem);
    const result = grade(allChecks, code, ["second-bench"], null);
    return "results" in result && result.failure === null ? (result.results[0]?.picture ?? null) : null;
  };
  expect(await comparison()).toBeNull();
  await adrift(["run", `my-labs/${lab.name}/${lab.file}`]);
  expect(await comparison()).toBeNull();

  const text = workspace.source ?? "";
  const benchFile = { name: "five-boards.yaml", text: "boards: 5\n" };
  await storeStandInRun({ benchFile, experimentFile: { name: lab.file, text } }, folder);
  expect(await comparison()).toEqual([
    expect.stringMatching(/ cut$/),
    expect.stringMatching(/^simulator .*│.* s$/),
    expect.stringMatching(/^local .*│.* s$/),
  ]);

  writeFileSync(join(workspace.path, lab.file), `${text}# Changed since.\n`);
  expect(await comparison()).toBeNull();
});

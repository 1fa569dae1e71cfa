import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { grade } from "../../course/grade.ts";
import { findLab } from "../../course/lab-folders.ts";
import { allChecks } from "../../course/labs/checks.ts";
import { Workspace } from "../../course/workspace.ts";
import { storeStandInRun } from "../stand-in-run.fixture.ts";
import { findRealRuns } from "./real-runs.ts";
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

test("given a run of a real server whose verdict is cut short, then the other runs still count", () => {
  const record = {
    format: 1,
    startedAt: "",
    commandLine: "",
    versions: { adrift: "", node: "" },
    seed: 1,
    kind: "program",
    workload: "lin-kv",
    words: ["python3", "sentinel.py"],
    options: {},
    fingerprint: null,
  };
  const promises = [{ name: "linearizable", verdict: "valid", reason: "" }];
  const verdict = JSON.stringify({ verdict: "valid", promises, interrupted: false });
  for (const [name, text] of [verdict.slice(0, 20), verdict].entries()) {
    const path = join(folder, "servers", "runs", `${name}`);
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, "run.json"), JSON.stringify(record));
    writeFileSync(join(path, "verdict.json"), text);
  }
  expect(findRealRuns(join(folder, "servers"))).toMatchObject([{ adapter: "sentinel.py", verdict: "valid" }]);
});

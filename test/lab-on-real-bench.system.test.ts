import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runAdriftSync } from "../controller/base/adrift-process.fixture.ts";
import { type JudgedRun, validRun } from "../controller/bench/stalls.fixture.ts";
import { blocksOf, commandsOf, readDocument, root } from "./documents.ts";
import { useTemporaryFolder } from "./folders.fixture.ts";

const name = "03-cut-the-leaders-cable";
const folder = useTemporaryFolder();

function run(command: string) {
  const args = command.replace("npx adrift ", "").split(" ");
  return runAdriftSync(args, { cwd: folder });
}

test("given an experiment that shows the gap, then the lab is passed after the command in its README.md [labs/03-cut-the-leaders-cable/checks.ts]", async () => {
  const commands = blocksOf(readDocument(`docs/labs/${name}/README.md`)).flatMap(commandsOf);
  cpSync(join(root, "docs/labs", name, "answer/cut.yaml"), join(folder, "my-labs", name, "cut.yaml"));
  const before = run("npx adrift lab 3 --once");
  expect(before.stdout).toContain("✓ the gap  ✗ a second bench");
  // The command in the terminal is the same.
  for (const command of commands) expect(before.stdout).toContain(command);
  for (const command of commands) {
    await validRun(() => {
      const { status, stdout, stderr } = run(`${command} --json`);
      expect(stdout, stderr).not.toBe("");
      const document: JudgedRun = JSON.parse(stdout);
      expect(status, stdout + stderr).toBe(document.verdict === "unknown" ? 2 : 0);
      return Promise.resolve(document);
    });
  }
  const after = run("npx adrift lab 3 --once");
  expect(after.stdout).toMatch(/ simulator .*│.* s\n +local .*│.* s\n/);
  expect(after.status).toBe(0);
});

test("given the answer to lab 19, then it is linearizable on local boards with a cut", () => {
  const lab = "19-your-own-raft";
  cpSync(join(root, "docs/labs", lab, "answer/raft.ts"), join(folder, "my-labs", lab, "raft.ts"));
  const { stdout, stderr } = run("npx adrift lab 19 --bench local --json");
  expect(stdout, stderr).not.toBe("");
  const { promises, faults } = JSON.parse(stdout);
  expect(promises).toContainEqual(expect.objectContaining({ name: "linearizable", verdict: "valid" }));
  expect(faults).not.toEqual([]);
});

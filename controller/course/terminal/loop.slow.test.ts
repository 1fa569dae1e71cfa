import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { terminal } from "../../base/terminal.ts";
import { answerTo } from "../judge/answer.ts";
import type { Job } from "../judge/jobs.ts";
import { findLab } from "../lab-folders.ts";
import { allChecks, type CheckName } from "../labs/checks.ts";
import type { Judge, Result } from "../session.ts";
import { readInstructions } from "../steps/read-instructions.ts";
import { readSteps } from "../steps/read-steps.ts";
import { startLoop } from "./loop.fixture.ts";

/** Lab 19 after a session that ended at its second stage. The test gives the verdict of each check. */
function restartAtSecondStage() {
  const jobs = new Map<CheckName, (result: Result) => void>();
  const judge = {
    ask: ({ checks: [check] }: { checks: [CheckName] }) => new Promise((resolve) => jobs.set(check, resolve)),
    interrupt() {
      for (const resolve of jobs.values()) resolve({ problem: "The process crashed.", place: null });
      jobs.clear();
    },
  };
  const { workspace, loop, press, text } = startLoop("19", temporaryFolder(), judge as Judge);
  workspace.progress = { isPassed: false, earlier: { check: "raft-replicate", again: null } };
  onTestFinished(async () => {
    press("q");
    await loop;
  });
  const answer = async (check: CheckName, problem?: string) => {
    await expect.poll(() => [...jobs.keys()]).toEqual([check]);
    const failure = problem ? { check, problem, found: "", picture: [], story: [], prints: [], again: null } : null;
    jobs.get(check)?.({ results: [{ check, isPassed: failure === null, summary: "" }], failure });
    jobs.delete(check);
  };
  const shows = (pattern: RegExp) => expect.poll(() => text().split(terminal.clearScreen).at(-1)).toMatch(pattern);
  return { workspace, press, answer, shows };
}

test("given a stage that still fails, then its failure and hints come first, and the earlier ticks follow", async () => {
  const { press, answer, shows } = restartAtSecondStage();
  await answer("raft-replicate", "A write is lost.");
  await shows(/A write is lost.*· elect.*still running/s);
  press("h");
  await shows(/Hint 1/);
  await answer("raft-elect");
  await shows(/A write is lost.*✓ elect {2}✗ replicate(?!.*still running).*Hint 1/s);
});

test("given a failure, then the key that it names opens its run", async () => {
  const { press, answer, shows } = restartAtSecondStage();
  await answer("raft-replicate", "A write is lost.");
  await shows(/Press p to step through this run/);
  press("p");
  await shows(/The run is at the page of raft-replicate/);
});

test.each(["A write is lost.", undefined])(
  "given a change that breaks an earlier stage, then the result ends at that stage (later failure: %s)",
  async (problem) => {
    const { workspace, answer, shows } = restartAtSecondStage();
    await answer("raft-replicate", problem);
    await answer("raft-elect", "There is no leader.");
    await shows(/There is no leader.*✗ elect {2}· replicate/s);
    expect(workspace.progress.earlier?.check).toBe("raft-elect");
  },
);

test("given a stage that begins to pass, then that is said above the next failure", async () => {
  const { workspace, answer, shows } = restartAtSecondStage();
  await answer("raft-replicate", "A write is lost.");
  await answer("raft-elect");
  await shows(/^(?!.*passes).*✓ elect/s);
  appendFileSync(join(workspace.path, "raft.ts"), "\n");
  await answer("raft-replicate");
  await answer("raft-elect");
  await answer("raft-split", "A read is stale.");
  await shows(/Your code passes "replicate".*A read is stale/s);
});

test("given a deadlock, then the first hint is about locks, and the stage's answer stays on offer after a save", async () => {
  const { workspace, press, answer, shows } = restartAtSecondStage();
  await answer("raft-replicate", "fatal error: deadlock: a lock is never released.");
  await answer("raft-elect");
  await shows(/✓ elect/);
  for (const number of [1, 2, 3, 4]) {
    press("h");
    await shows(new RegExp(`Hint ${number}`));
  }
  await shows(/Hint 1\W+Take the lock/);
  appendFileSync(join(workspace.path, "raft.ts"), "\n");
  await answer("raft-replicate", "A write is lost.");
  await shows(/A write is lost.*a: an answer to this stage/s);
});

test("given a save while the earlier stages run, then the new code does not wait for them", async () => {
  const { workspace, answer, shows } = restartAtSecondStage();
  await answer("raft-replicate", "A write is lost.");
  await shows(/A write is lost/);
  appendFileSync(join(workspace.path, "raft.ts"), "\n");
  await answer("raft-replicate", "A read is stale.");
  await shows(/A read is stale/);
});

test("given the last hint, then the code of this step is shown on request, and the learner's file stays", async () => {
  const failure = { check: "best-effort", problem: "", found: "", picture: [], story: [], prints: [], again: null };
  const judge = { ask: () => Promise.resolve({ results: [], failure }), interrupt: () => undefined };
  const { workspace, loop, press, text } = startLoop("14", temporaryFolder(), judge as Judge);
  await expect.poll(text).toContain("h: a hint");
  for (const key of "ahhhaq") press(key);
  await loop;
  expect(text()).toMatch(/Hint 2.*Model answer: best effort.*\n\+ +node\.send\(/s);
  expect(workspace.source).toBe(workspace.start);
});

test("given two written steps, then the third is named, and its code is the first on offer", async () => {
  const lab = findLab("21");
  const judge = { ask: async (job: Job) => Object(answerTo(job, allChecks)).answer, interrupt: () => undefined };
  const { workspace, loop, press, text } = startLoop("21", temporaryFolder(), judge, readInstructions(lab));
  writeFileSync(join(workspace.path, lab.file), readSteps(lab)[1]?.program ?? "");
  await expect.poll(text, { timeout: 60_000 }).toMatch(/Your next step is "choose the value"\. Not yet: a proposer/);
  for (const key of "hhhaq") press(key);
  await loop;
  expect(text().match(/Model answer: .*/g)).toEqual(["Model answer: choose the value"]);
});

import { expect, test } from "vitest";
import { grade } from "../../grade.ts";
import { findLab } from "../../lab-folders.ts";
import { readProgram } from "../../lab-programs.ts";
import { bundleOfLab } from "../../script/bundle.ts";
import { loadLearner } from "../../script/learner.ts";
import { gradeText } from "../../terminal/lab-text.ts";
import { allChecks, type CheckName } from "../checks.ts";

const lab = findLab("19");

async function textOf(mistake: string, check: CheckName): Promise<string> {
  const code = await bundleOfLab(lab, `wrong/${mistake}.patch`);
  const result = "problem" in code ? code : grade(allChecks, code, [check], null);
  if ("problem" in result) throw new Error(result.problem);
  return gradeText(lab, result, { columns: 1_000, paint: (_, text) => text, lineAt: () => null });
}

test.each(["elect", "replicate", "figure-8"] as const)(
  "given a deposed leader without an election timer, then the stage %s names progress and that timer",
  async (stage) => {
    const text = await textOf("no-timer-after-leading", `raft-${stage}`);
    expect(text.split("\n")[0]).toBe(`✗ ${stage}: nodes make progress while a majority can reach each other`);
    expect(text).toMatch(/stepped down as leader, and reported no election.*start its\s+election timer/s);
  },
);

test("given a follower whose timer restarts for a refused vote, then the failure names that message", async () => {
  const text = await textOf("timer-restarts-for-a-refused-vote", "raft-split");
  expect(text).toMatch(/"request_vote"\s+from\s+n\d\s+kept\s+arriving.*refuse\s+a\s+vote/s);
});

test("given code that does not skip an entry without a command, then its error names the line that the start has", async () => {
  const skip = "if (command === null) continue;";
  expect(readProgram(lab, "start/raft.ts")).toContain(skip);
  const right = await bundleOfLab(lab, "right/own-entry.patch");
  if ("problem" in right) throw new Error(right.problem);
  expect(grade(allChecks, { ...right, code: right.code.replace(skip, "") }, ["raft-elect"], null)).toMatchObject({
    failure: { problem: expect.stringContaining(skip), place: expect.stringMatching(/^raft.ts:\d+$/) },
  });
});

test("given a leader that refuses its clients when it steps down, then a short schedule shows the commit", async () => {
  const text = await textOf("refuses-what-may-commit", "raft-hostile");
  expect(text).toMatch(/^✗ hostile: all invariants hold.*with error 11 \(refused\), .* But it was committed/s);
  expect(/the schedule (\S+),/.exec(text)?.[1]?.split(",").length).toBeLessThan(8);
});

test.each([
  ["one-step-in-a-gap", "agree,crash:BC,tail:A,crash:A,start:AC,rejoin:C", "a follower catches up in few round trips"],
  ["compacts-only-when-idle", "rush", "the saved state stays small"],
  ["only-the-leader-compacts", "fill,small", "the saved state stays small"],
  [
    "loads-no-sessions",
    "lose,write:A,write:A,snap,wait,crash:ABC,start:ABC,retry,elect:A,read:A",
    "a request takes effect once, and keeps its first answer",
  ],
  ["installs-an-old-snapshot", "crash:C,snap,start:C,snap,wait,repeat:C", "a committed entry is never removed"],
])("in lab 23, the mistake %s fails in %s, and the answer passes", async (mistake, schedule, property) => {
  const failureOf = async (name: string) => {
    const code = await bundleOfLab(findLab("23"), name);
    if ("problem" in code) throw new Error(code.problem);
    const stageCase = { stage: "snapshot", seed: 1, nodeCount: 3, schedule };
    return allChecks["raft-snapshot"].runAgain?.(loadLearner(code), stageCase);
  };
  expect(await failureOf("answer/raft.ts")).toBeNull();
  expect(await failureOf(`wrong/${mistake}.patch`)).toMatchObject({ property });
});

/** Each instruction's own check fails until the step is done, and holds from then on, in any design. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, inject, test } from "vitest";
import { grade } from "../../controller/course/grade.ts";
import type { Lab } from "../../controller/course/lab.ts";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { allChecks } from "../../controller/course/labs/checks.ts";
import { checkSteps, stepChecks } from "../../controller/course/labs/step-checks.ts";
import { applyPatch } from "../../controller/course/patch.ts";
import type { Bundle } from "../../controller/course/script/learner.ts";
import { translate } from "../../controller/course/script/translate.ts";
import { failureIn } from "../../controller/course/session.ts";
import { readInstructions } from "../../controller/course/steps/read-instructions.ts";
import { readSteps } from "../../controller/course/steps/read-steps.ts";

const labs = ["2", "19", "21", "23"].map(findLab);

/** The model needs no change for these steps. So each has a mistake: a file of `wrong/`, or a patch of the model answer. */
const mistakes: Record<string, string> = {
  "raft-refuse-old-leader": "wrong/obeys-an-old-leader.patch",
  "raft-replace-conflicts": "wrong/no-previous-check.patch",
  "raft-terms-before-lengths": "wrong/votes-for-longer-log.patch",
  "raft-read-through-log": "wrong/reads-locally.patch",
  "raft-answer-right-client": `# changes: right/waiting-clients.patch
-          own.term === term ? answer : refusal,
+          answer,`,
  "raft-let-timer-run": "wrong/timer-restarts-for-an-old-leader.patch",
  "raft-restart-as-follower": `-  let commitIndex = 0;
+  let commitIndex = log.length;`,
  "raft-ignore-old-replies": "wrong/counts-an-old-result.patch",
  "raft-trust-confirmed": "wrong/matches-own-length.patch",
  "raft-refuse-safely": "wrong/refuses-what-may-commit.patch",
  "raft-commit-before-errors": "wrong/swap-fails-locally.patch",
  "raft-apply-once": "wrong/applies-twice.patch",
  "raft-compare-numbers": "wrong/compares-as-texts.patch",
  "raft-name-log-end": "wrong/one-step-in-a-gap.patch",
  "raft-jump-back": `-      follower.nextIndex = index + 1;
+      follower.nextIndex -= 1;`,
  "raft-send-many": "wrong/two-entries-at-a-time.patch",
};

/** The names of the models' messages and of their fields, except those that reports and clients use too. */
const ownNames = [
  ...["request_vote", "vote_result", "append_entries", "append_result", "install_snapshot"],
  ...["voteGranted", "lastLogIndex", "lastLogTerm", "prevLogIndex", "prevLogTerm", "leaderCommit", "success"],
  ...["prepare", "promise", "accept", "accepted", "ballot", "thanks"],
];

test("each instruction of these labs has a step check of its own", () => {
  const ticks = labs.flatMap(readInstructions).map(({ tick }) => tick);
  expect(ticks.toSorted()).toEqual(Object.keys(stepChecks).toSorted());
});

describe.each(labs)("lab $number, $title", (lab) => {
  const steps = readSteps(lab).map((step) => ({ ...step, tick: step.fields.get("tick") ?? "" }));
  const ticks = steps.map(({ tick }) => tick);
  const written = steps.filter(({ previous, program }) => program !== previous);
  const openIn = (program: string, names = ticks) =>
    Object.entries(checkSteps(bundleOf(lab, program), names)).filter(([, finding]) => finding !== null);

  test.each(written)("given the model before $tick, then it is missing, and no later code is there", (step) => {
    const later = written.slice(written.indexOf(step)).map(({ tick }) => tick);
    const open = openIn(step.previous, later);
    expect(open.map(([tick]) => tick)).toEqual(later);
    expect(open[0]?.[1]?.kind).toBe("missing");
  });

  test.each(written)("given the model after $tick, then all steps hold up to its next change", (step) => {
    const next = written[written.indexOf(step) + 1];
    expect(openIn(step.program, ticks.slice(0, next && steps.indexOf(next)))).toEqual([]);
  });

  const unwritten = steps.filter((step) => !written.includes(step));
  test.for(unwritten)("given a mistake in $tick, then it is the first step that does not hold", ({ tick, fields }) => {
    const program = programWith(lab, mistakes[tick] ?? expect.unreachable());
    expect(openIn(program)[0]).toEqual([tick, { kind: "missing", text: expect.any(String) }]);
    if (!inject("isThorough")) return;
    const checks = lab.checks.map(({ check }) => check);
    const failure = failureIn(grade(allChecks, bundleOf(lab, program), checks, null));
    expect(failure?.problem).toMatch(new RegExp(fields.get("look if") ?? ""));
  });

  test.each(readdirSync(join(lab.path, "right")))("given right/%s, then all steps hold", (name) => {
    expect(openIn(readProgram(lab, `right/${name}`))).toEqual([]);
  });

  test("given other names of messages and fields, then all steps hold", () => {
    const disguised = (word: string) => (ownNames.includes(word) ? [...word].reverse().join("") : word);
    const renamed = readProgram(lab, `answer/${lab.file}`).replaceAll(/\w+/g, disguised);
    expect(openIn(renamed)).toEqual([]);
  });
});

test.each([
  ["takes-its-round-from-its-promise", "paxos-restart", /uses the same ballot again/],
  ["adopts-the-first", "paxos-choose", /takes the one with the lower ballot/],
  ["adopts-the-last", "paxos-choose", /takes the one with the lower ballot/],
])("given a Paxos that %s, then %s names that flaw", (mistake, tick, text) => {
  const lab = findLab("21");
  const bundle = bundleOf(lab, readProgram(lab, `wrong/${mistake}.patch`));
  expect(checkSteps(bundle, [tick])[tick]).toEqual({ kind: "flawed", text: expect.stringMatching(text) });
});

test.each([
  ["always says no", "      voteGranted,\n", "voteGranted: false,", "raft-vote", /same whether it grants/],
  ["always says yes", "      voteGranted,\n", "voteGranted: true,", "raft-vote", /same whether it grants/],
  ["never says whether it accepts", "      ...result,\n", "", "raft-store-entries", /same whether it accepts/],
  [
    "restarts its timer only for entries that match",
    /resetElectionTimer\(\);(?=\s+}\s+const result)/,
    "if (termAt(request.prevLogIndex) === request.prevLogTerm) $&",
    "raft-let-timer-run",
    /current leader does not restart the election timer/,
  ],
])("given a Raft that %s, then that step is the first without a tick", (_name, line, slip, tick, text) => {
  const lab = findLab("19");
  const program = readProgram(lab, "answer/raft.ts").replace(line, slip);
  const ticks = readInstructions(lab).flatMap((instruction) => instruction.tick ?? []);
  const open = Object.entries(checkSteps(bundleOf(lab, program), ticks)).find(([, finding]) => finding !== null);
  expect(open).toEqual([tick, { kind: "flawed", text: expect.stringMatching(text) }]);
});

test.each([
  ["an error", "log[0].term;", /^a node stopped with an error: TypeError/],
  ["an endless loop", "for (;;);", /The code does not return$/],
  ["a storm", 'node.send(src, { type: "request_vote", term });', /never stop sending/],
])("given %s in a handler, then the steps that need it do not hold", (_name, line, text) => {
  const lab = findLab("19");
  const program = readProgram(lab, "answer/raft.ts").replace("const isVoteFree", `${line}\n$&`);
  const findings = checkSteps(bundleOf(lab, program), ["raft-campaign", "raft-compare-logs"]);
  expect(findings).toEqual({
    "raft-campaign": null,
    "raft-compare-logs": { kind: "flawed", text: expect.stringMatching(text) },
  });
});

function bundleOf(lab: Lab, program: string): Bundle {
  const bundle = translate(lab.file, program);
  return "code" in bundle ? bundle : expect.unreachable(bundle.problem);
}

function programWith(lab: Lab, mistake: string): string {
  if (mistake.startsWith("wrong/")) return readProgram(lab, mistake);
  const [, base = `answer/${lab.file}`] = /^# changes: (\S+)/.exec(mistake) ?? [];
  return applyPatch(readProgram(lab, base), mistake);
}

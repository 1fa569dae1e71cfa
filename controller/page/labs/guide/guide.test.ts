import { signal } from "@preact/signals-core";
import { beforeEach, expect, test } from "vitest";
import type { Facts } from "../../../course/check.ts";
import type { CheckName } from "../../../course/labs/checks.ts";
import type { Result } from "../../../course/session.ts";
import type { Findings } from "../../../course/steps/finding.ts";
import { failureAt } from "../../../course/steps/findings.fixture.ts";
import { readTabLabs } from "../../lab-files.ts";
import { unstored } from "../../tab/progress.ts";
import { Guide } from "./guide.ts";

const lab = readTabLabs().find(({ number }) => number === 19) ?? expect.unreachable();

beforeEach(() => unstored.clear());

function openLab() {
  const work = { lab, result: signal<Result | null>(null), source: "// changed", earlyNote: undefined };
  const guide = new Guide(work);
  const show = (result: Result): void => {
    work.result.value = result;
    guide.follow(result);
  };
  /** The present code fails a check, and its steps are missing from `open` on. */
  const fail = (check: CheckName, open: string, problem = "", others: Findings = {}, facts: Facts = {}): void => {
    const ran = lab.checks.slice(0, 1 + lab.checks.findIndex((each) => each.check === check));
    const results = ran.map((each) => ({ check: each.check, isPassed: each.check !== check, summary: "" }));
    show({ results, failure: { ...failureAt(lab.instructions, check, open, problem, others), facts } });
  };
  const type = (...verdict: Parameters<typeof fail>): void => {
    work.source += ".";
    fail(...verdict);
  };
  return { work, guide, show, fail, type };
}

test("given a step that holds, then the next one begins, without its hint and its code", () => {
  const { guide, fail, type } = openLab();
  fail("raft-elect", "raft-campaign");
  guide.showNextHint();
  guide.toggle("code");
  type("raft-elect", "raft-vote");
  expect([guide.instruction.title, guide.hint.value, guide.panel.value]).toEqual(["vote", null, null]);
});

test("given two stages that pass at once, then both are named until one fails again", () => {
  const { guide, fail, type } = openLab();
  fail("raft-replicate", "raft-compare-logs");
  type("raft-restart", "raft-save");
  expect(guide.passed.value).toEqual(["replicate", "split"]);
  type("raft-split", "raft-save");
  expect(guide.passed.value).toEqual([]);
});

test("given a failure, then it is put down to a step only if the model fails alike before that step", () => {
  const { guide, fail, type } = openLab();
  fail("raft-elect", "raft-vote", "TypeError");
  expect(guide.unwrittenNote).toBeNull();
  type("raft-elect", "raft-vote", 'n0 has no handler for "request_vote".', {}, { isMissingHandler: true });
  expect(guide.unwrittenNote).toBe("Step 2 does not hold yet: ");
});

test("given an edit that breaks an earlier step, then the panel returns to it, and comes back after the repair", () => {
  const { guide, fail, type } = openLab();
  fail("raft-replicate", "raft-store-entries");
  type("raft-elect", "raft-vote");
  expect(guide.instruction.tick).toBe("raft-vote");
  type("raft-replicate", "raft-store-entries");
  expect(guide.instruction.tick).toBe("raft-store-entries");
});

test("given a learner who has turned ahead, then the panel returns only to a step that held before", () => {
  const { guide, fail, type } = openLab();
  fail("raft-elect", "raft-count-votes");
  guide.choose(4);
  type("raft-elect", "raft-count-votes");
  expect(guide.at.value).toBe(4);
  type("raft-elect", "raft-vote");
  expect(guide.instruction.tick).toBe("raft-vote");
});

test("given the model's code that is being copied, then the panel returns only once it is closed", () => {
  const { guide, fail, type } = openLab();
  fail("raft-replicate", "raft-store-entries");
  guide.toggle("code");
  type("raft-elect", "raft-vote");
  expect([guide.instruction.tick, guide.panel.value]).toEqual(["raft-store-entries", "code"]);
  guide.toggle("code");
  type("raft-elect", "raft-vote");
  expect(guide.instruction.tick).toBe("raft-vote");
});

test("given an edit that throws or breaks the syntax for a while, then the instruction and its hint stay", () => {
  const { work, guide, show, fail, type } = openLab();
  fail("raft-replicate", "raft-store-entries");
  guide.showNextHint();
  type("raft-elect", "raft-step-down", "ReferenceError", {}, { hasThrown: true });
  expect([guide.at.value, guide.earlierFailing]).toEqual([7, 4]);
  work.source = lab.answer;
  show({ problem: "Unexpected token.", place: null });
  expect(guide.holds(3)).toBe(true);
  type("raft-replicate", "raft-store-entries");
  expect([guide.at.value, guide.hint.value]).toEqual([7, guide.instruction.hint]);
});

test("given pasted code, then its first open step is shown, also an earlier one", () => {
  const { work, guide, fail } = openLab();
  fail("raft-restart", "raft-load");
  guide.choose(2);
  work.source = lab.answer;
  fail("raft-replicate", "raft-commit");
  expect(guide.instruction.title).toBe("commit");
});

test("given a learner who turns the page while the checks run, then their result does not turn it again", () => {
  const { guide, fail, type } = openLab();
  guide.choose(1);
  fail("raft-replicate", "raft-append");
  expect(guide.at.value).toBe(1);
  type("raft-replicate", "raft-send-entries");
  expect([guide.at.value, guide.isDone]).toEqual([1, true]);
});

test("given a learner who has left a step open, then the next tick leads on, and not back to it", () => {
  const { guide, fail, type } = openLab();
  fail("raft-elect", "raft-vote");
  guide.choose(2);
  type("raft-elect", "raft-vote", "", { "raft-count-votes": null });
  expect(guide.at.value).toBe(3);
});

test("given a chosen instruction, then the next visit shows it until the code is checked", () => {
  openLab().guide.choose(3);
  const { work, guide, fail } = openLab();
  expect(guide.at.value).toBe(3);
  fail("raft-elect", "raft-count-votes");
  expect(guide.at.value).toBe(2);
  work.source = lab.start;
  fail("raft-elect", "raft-campaign");
  expect(guide.at.value).toBe(0);
});

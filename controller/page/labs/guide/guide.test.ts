import { signal } from "@preact/signals-core";
import { beforeEach, expect, test } from "vitest";
import type { CheckName } from "../../../course/labs/checks.ts";
import { gradeAfterTrials, type Result } from "../../../course/session.ts";
import { readTabLabs } from "../../lab-files.ts";
import { unstored } from "../../tab/progress.ts";
import { Guide } from "./guide.ts";

const lab = readTabLabs().find(({ number }) => number === 19) ?? expect.unreachable();

beforeEach(() => unstored.clear());

function openLab() {
  const work = { lab, result: signal<Result | null>(null), source: "// changed", earlyNote: undefined };
  const guide = new Guide(work);
  const fail = (check: CheckName, problem = ""): void => {
    const failure = { check, problem, found: "", picture: [], story: [], prints: [], again: null };
    work.result.value = gradeAfterTrials(lab, failure);
    guide.follow(work.result.value);
  };
  return { work, guide, fail };
}

test("given a stage that passes, then the next one begins, without its hint and its code", () => {
  const { guide, fail } = openLab();
  guide.showNextHint();
  guide.toggle("code");
  fail("raft-replicate");
  expect([guide.instruction.title, guide.hint.value, guide.panel.value]).toEqual(["append requests", null, null]);
});

test("given two stages that pass at once, then both are named until one fails again", () => {
  const { guide, fail } = openLab();
  guide.choose(11);
  fail("raft-restart");
  expect(guide.passed.value).toEqual(["replicate", "split"]);
  fail("raft-split");
  expect(guide.passed.value).toEqual([]);
});

test("given a failure, then it is expected only before the step that solves it", () => {
  const { guide, fail } = openLab();
  fail("raft-elect", "TypeError");
  expect(guide.isFailureExpected).toBe(false);
  fail("raft-elect", 'n0 has no handler for "request_vote".');
  expect(guide.isFailureExpected).toBe(true);
  guide.choose(1);
  expect(guide.isFailureExpected).toBe(false);
});

test("given an edit that breaks an earlier stage for a while, then the instruction and its hint stay", () => {
  const { guide, fail } = openLab();
  guide.choose(7);
  guide.showNextHint();
  fail("raft-elect");
  expect(guide.earlierFailing).toBe(0);
  fail("raft-replicate");
  expect([guide.at.value, guide.hint.value]).toEqual([7, guide.instruction.hint]);
});

test("given a chosen instruction, then the next visit begins there, until the learner starts again", () => {
  openLab().guide.choose(3);
  const { work, guide, fail } = openLab();
  fail("raft-elect");
  expect(guide.at.value).toBe(3);
  work.source = lab.start;
  fail("raft-elect");
  expect(guide.at.value).toBe(0);
});

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { pathOf } from "../../../course/syllabus/course.ts";
import { readCourse } from "../../../course/syllabus/read-course.ts";
import { codeWriter } from "../../labs/store/code-writer.ts";
import { finished } from "../../labs/store/step-work.ts";
import { finishStep, keep, noteWork, stateOf, unstored } from "../progress.ts";
import { addressToGoOn, bookmarkOf, firstUnread, hasBegun, noteGuess, noteRead, stepToGoOn } from "./place.ts";

const path = pathOf(readCourse());
const length = 18;
const labId = (number: number): string => path.find(({ lab }) => lab?.number === number)?.id ?? expect.unreachable();
const labOf = (number: number) => ({ name: labId(number).replace("lab ", ""), start: "" });
const goOn = (): string => addressToGoOn(stepToGoOn(path) ?? expect.unreachable());

/** Presses Next on the steps `from` to `to`, which count from 1. */
function read(story: string, from = 1, to = length): void {
  for (let step = from; step <= to; step += 1) noteRead(`story ${story}`, step - 1, length);
}

beforeEach(() => {
  unstored.clear();
  let nowMs = 0;
  vi.spyOn(Date, "now").mockImplementation(() => ++nowMs);
});
afterEach(() => vi.restoreAllMocks());

test("a story that was left goes on at its step, with its predictions", () => {
  read("election", 1, 9);
  noteGuess("story election", 3, 1);
  noteGuess("story election", 6, null);
  expect(hasBegun(path)).toBe(true);
  expect(goOn()).toBe("#story/election/10");
  expect(Object.fromEntries(bookmarkOf("story election").guesses)).toEqual({ 3: 1, 6: null });
});

test("a glance at a later story neither finishes it nor moves the place", () => {
  noteGuess("story paxos", 4, 0);
  read("paxos", length);
  expect(hasBegun(path)).toBe(false);
  read("copies");
  read("paxos", length);
  expect(stateOf({ id: "story paxos" })).toBe("new");
  expect(goOn()).toBe("#story/election/1");
});

test("a glance at the end of the present story leaves the place in it", () => {
  read("copies", 1, 9);
  read("copies", length);
  expect(goOn()).toBe("#story/copies/10");
});

test("a story that was entered in its middle is finished when its first steps are read too", () => {
  read("paxos", 5);
  expect(firstUnread("story paxos", length)).toBe(0);
  read("paxos", 1, 4);
  expect(stateOf({ id: "story paxos" })).toBe("passed");
});

test("after a later story for a class, the place returns with the learner", () => {
  read("copies");
  read("paxos");
  expect(goOn()).toBe("#story/duel/1");
  read("election", 1, 2);
  expect(goOn()).toBe("#story/election/3");
  read("election", 3);
  expect(goOn()).toBe("#try/lost-cable");
});

test("repeating a finished step, and optional steps, leave the place alone", () => {
  read("copies");
  finishStep("try lock");
  codeWriter.change(labOf(11), "// begun", "edit");
  read("copies", 1, 5);
  read("copies");
  noteWork("try lock");
  finishStep("try lock");
  finishStep("paper raft");
  codeWriter.change(labOf(1), "// begun", "edit");
  expect(goOn()).toBe("labs.html#11");
  expect(addressToGoOn(path[0])).toBe("#story/copies/1");
});

test("a sequel that is passed early does not skip the steps before it", () => {
  read("replace", 1, 2);
  finishStep(labId(23));
  expect(goOn()).toBe("#story/replace/3");
});

test("loaded work and records without times go on from the furthest step", () => {
  codeWriter.change(labOf(9), "// begun", "load");
  codeWriter.change(labOf(4), "// begun", "load");
  keep("story copies", finished);
  expect(goOn()).toBe("labs.html#9");
});

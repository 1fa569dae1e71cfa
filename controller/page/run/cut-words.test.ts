import { expect, test } from "vitest";
import type { TraceStep } from "../../course/trace/trace.ts";
import { cutWordsOf } from "./cut-words.ts";

const nodes = ["n1", "n2", "n3", "n4"];

function wordsOf(sides: TraceStep["sides"], cuts: readonly string[] = []) {
  const panels = nodes.map((name) => ({ name, kind: "board" }) as const);
  const step: TraceStep = { text: "", place: null, isMoment: false, messages: [], panels, sides, cuts };
  return nodes.map((node) => cutWordsOf(step, node) ?? "");
}

test("only the node that has lost all cables has a tag", () => {
  expect(wordsOf([["n1"], ["n2", "n3", "n4"]])).toEqual(["cut off", "", "", ""]);
});

test("in a split, each node without a majority names its side", () => {
  const sides = [nodes.slice(0, 2), nodes.slice(2)];
  expect(wordsOf(sides)).toEqual(["n2", "n1", "n4", "n3"].map((other) => `cut off with ${other}`));
});

test("a single cut cable is named at both ends, although it splits nothing", () => {
  expect(wordsOf([nodes], ["n1-n3"])).toEqual(["cut from n3", "", "cut from n1", ""]);
});

import { expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import { refusalsOf } from "./refusals.ts";

test("given a bench of local processes, then it supports all acts", () => {
  expect(refusalsOf(parseBench("boards: 3", "bench.yaml"), "local")).toEqual([]);
});

test("given a rack, then the acts that its devices do not support are refused with the reason", () => {
  const bench = parseBench(builtInBench("rack-hands")?.text ?? "", "rack-hands.yaml");
  const refusals = refusalsOf(bench, "rack").filter(({ target }) => target === "pi-1");
  expect(refusals.map(({ name }) => name)).toEqual(["off", "slow"]);
  expect(refusals[0]?.why).toBe('pi-1 has no power source: add it, as in "power: poe:3".');
  expect(refusals[1]?.why).toContain("the disk of a real board cannot be controlled");
});

import { expect, test } from "vitest";
import type { Call } from "./calls.ts";
import { checkSet } from "./sets.ts";

const read = callOf("read", "ok", 20);

test("an element that a node refused to add must not be there in the end", () => {
  const adds = [{ element: 1, call: callOf("add", "fail", 0) }];
  const { verdict, reason } = checkSet([read], { adds, removes: [], reads: [{ elements: [1], call: read }] });
  expect({ verdict, reason }).toEqual({
    verdict: "invalid",
    reason: "n0 still has 1 in the end, although n0 refused to add it.",
  });
});

test("an invented element is wrong, also if a client removed it later", () => {
  const removes = [{ element: 9, call: callOf("remove", "ok", 10) }];
  const early = { elements: [9], call: callOf("read", "ok", 0) };
  const { reason } = checkSet([read], { adds: [], removes, reads: [early, { elements: [], call: read }] });
  expect(reason).toBe("n0 returned 9, which no client ever added.");
});

function callOf(type: string, outcome: Call["outcome"], invokedAtUs: number): Call {
  const times = { invokedAtUs, completedAtUs: invokedAtUs + 1 };
  return { client: "c1", node: "n0", request: { type }, answer: {}, outcome, ...times, isFinal: invokedAtUs === 20 };
}

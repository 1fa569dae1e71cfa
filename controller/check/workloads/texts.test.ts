import { expect, test } from "vitest";
import type { Call } from "./calls.ts";
import { checkText } from "./texts.ts";

/** Judges a run that inserts "a", deletes `deleted`, and reads `text` in the end. */
function verdictOf(deleted: string, text: string): string {
  const read = callOf("read", 20);
  return checkText([read], {
    inserts: [{ letter: "a", call: callOf("insert", 0) }],
    deletes: [{ letter: deleted, call: callOf("delete", 10) }],
    reads: [{ text, call: read }],
  }).verdict;
}

test("a deleted letter must be gone in the end", () => {
  expect(verdictOf("a", "")).toBe("valid");
  expect(verdictOf("a", "a")).toBe("invalid");
});

test("a delete that returns an empty text has deleted nothing", () => {
  expect(verdictOf("", "a")).toBe("valid");
  expect(verdictOf("", "")).toBe("invalid");
});

function callOf(type: string, invokedAtUs: number): Call {
  const times = { invokedAtUs, completedAtUs: invokedAtUs + 1 };
  return { client: "c1", node: "n0", request: { type }, answer: {}, outcome: "ok", ...times, isFinal: type === "read" };
}

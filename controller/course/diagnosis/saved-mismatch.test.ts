import { expect, test } from "vitest";
import { savedMismatch } from "./saved-mismatch.ts";

const reported = { term: 2, votedFor: null, terms: [1, 2] };
const logOf = (...terms: number[]) => ({ log: terms.map((term) => ({ term })) });

test.each([
  [{ currentTerm: 1 }, "Saved term 1, but reported term 2."],
  [{ votedFor: "n1" }, "Saved a vote for n1, but reported no vote."],
  [logOf(1, 1, 2), "Saved 3 entries, but reported 2."],
  [logOf(2), "Saved 1 entry, but reported 2."],
  [logOf(1, 1), "The saved entries have other terms than the reported ones."],
])("the saved state %j gets a hint", (saved, hint) => {
  expect(savedMismatch(saved, reported)).toBe(hint);
});

test("another format, a dummy entry and a compacted log get no hint", () => {
  for (const saved of [null, "text", { votedFor: "" }, { votedFor: -1, log: [null, [1]] }, logOf(0, 1, 2)])
    expect(savedMismatch(saved, reported)).toBeUndefined();
  expect(savedMismatch(logOf(2), { ...reported, hasSnapshot: true })).toBeUndefined();
});

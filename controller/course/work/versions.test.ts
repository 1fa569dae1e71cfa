import { expect, test } from "vitest";
import { reasons, type Version, versionsAfter, withVersion } from "./versions.ts";

test.each([60_000, 0, -60_000])("given edits every %i ms, then no replaced work is dropped", (stepMs) => {
  const replaced = reasons.filter((reason) => reason !== "edit").map((reason) => ({ source: reason, reason, atMs: 0 }));
  const edits = Array.from(
    { length: 500 },
    (_, at): Version => ({ source: `${at}`, reason: "edit", atMs: at * stepMs }),
  );
  const kept = edits.reduce<readonly Version[]>(withVersion, replaced);
  expect(kept).toHaveLength(replaced.length + 20);
  expect(kept).toEqual(expect.arrayContaining([...replaced, ...edits.slice(-5)]));
});

test("given code that an edit has kept, when a reset replaces it, then it is kept once, and for good", () => {
  const reset: Version = { source: "a", reason: "reset", atMs: 1 };
  expect(withVersion([{ source: "a", reason: "edit", atMs: 0 }], reset)).toEqual([reset]);
});

test.each([
  ["a keystroke", "an evening of wor", "one", []],
  ["typing over everything", "x", "one", ["rewrite"]],
  ["a removal by another tab", "an evening of wor", "other", ["elsewhere"]],
])("a moment after a version, %s leaves one only if it displaces work", (_, source, author, expected) => {
  const old = { source: "an evening of work", author: "one" };
  const versions = versionsAfter([{ source: "a", reason: "edit", atMs: 0 }], old, {
    source,
    author,
    reason: "edit",
    atMs: 1,
  });
  expect(versions.slice(1).map(({ reason }) => reason)).toEqual(expected);
});

import { expect, test } from "vitest";
import { excerptsOf, listChanges } from "./listing.ts";

test("given a new function between two others, then it is marked in one piece", () => {
  const listing = listChanges(["a {", "}", "c {", "c", "}"], ["a {", "}", "b {", "}", "c {", "c", "}"]);
  expect(listing).toEqual([" a {", " }", "+b {", "+}", " c {", " c", " }"]);
});

test("given a changed last statement, then the closing bracket is kept", () => {
  expect(listChanges(["a {", "b", "}"], ["a {", "c", "}"])).toEqual([" a {", "-b", "+c", " }"]);
});

test("given changes that are far apart, then each has its own excerpt", () => {
  expect(excerptsOf(listChanges([..."a1234567"], [..."1234567b"]))).toEqual([
    ["-a", " 1", " 2"],
    [" 6", " 7", "+b"],
  ]);
});

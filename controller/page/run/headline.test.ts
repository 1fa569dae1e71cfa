import { expect, test } from "vitest";
import { headlineOf } from "./headline.ts";

const reason = " Its own log ends with entry 1 of term 1, and that of n0 is empty. Such a leader can lack entries.";

test.each([
  [
    "a broken property joins the sentence that says what happened",
    'Broken: "votes are for logs that are up to date". n2 votes for n0 in term 4.',
    'Broken: "votes are for logs that are up to date" – n2 votes for n0 in term 4.',
  ],
  [
    "a contradiction keeps both halves",
    "Logs must be the same up to entry 2. But n1 has A, and n2 had B.",
    "Logs must be the same up to entry 2, but n1 has A, and n2 had B.",
  ],
  ["the headline goes on until it names a node", "Ada has 10. On n2, Ada has 20.", "Ada has 10. On n2, Ada has 20."],
  ["a quoted value does not end it", 'n1 shows "Hi. Bye" after 1.5 s.', 'n1 shows "Hi. Bye" after 1.5 s.'],
])("%s", (_, start, headline) => {
  expect(headlineOf(start + reason)).toEqual({ headline, rest: reason });
});

test("a problem that fits on one line stays whole", () => {
  const problem = "`merge` returned 5. It must return a list.";
  expect(headlineOf(problem)).toEqual({ headline: problem, rest: "" });
});

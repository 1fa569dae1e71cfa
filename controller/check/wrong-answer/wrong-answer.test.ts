import { describe, expect, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { judge } from "../check.ts";
import { drawn } from "../histories.fixture.ts";
import { historyOf } from "../history/operations.ts";
import { randomHistory } from "../random-history.fixture.ts";
import { simpleReason } from "./reasons.ts";
import { wrongAnswerOf } from "./wrong-answer.ts";

/** Both sentences, with one event in each second. */
function explained(drawing: string): readonly (string | undefined)[] {
  const history = historyOf(drawn(drawing).map((event) => ({ ...event, atUs: event.atUs * 1_000_000 })));
  const answer = wrongAnswerOf(history, judge(history));
  return [answer?.observed.text, answer?.impossible.text];
}

describe("the explanation of a wrong answer", () => {
  test("a stale read names the answer and the write that had replaced its value", () => {
    expect(explained("a: |write 1| |write 2|; b:                      |read 1|")).toEqual([
      "b read x at 5.00 s, and the server answered 1.",
      "a had already been told at 3.00 s that x = 2 was written, and no client set it to 1 afterwards.",
    ]);
  });

  test.each([
    ["a lost write", "a: |write 1| |read null|", "x = 1 was written, and no client deleted it afterwards"],
    ["a value that was never written", "a: |write 1| |write 7! |read 7|", "x cannot have been 7"],
    ["two swaps of one value", "a: |write 1| |cas 1 2 = true|; b:            |cas 1 3 = true|", "became 1 only once"],
    ["a refused swap", "a: |write 1| |cas 1 2 = false|", "no client changed it afterwards"],
    ["a counter that falls", "a: |add 2 = 2| |add 3 = 5| |add 1 = 3|", "so it had to be at least 6 now"],
    ["an add that counts twice", "a: |add 2 = 2| |add 3 = 8|", "counted more than once"],
    ["a lost append", 'a: |append "p"| |append "q"| |read "p"|', '"q" was appended, and no client removed text'],
    ["a repeated append", 'a: |append "p"| |read "pp"|', 'saw "p" twice'],
    [
      "reads that alternate",
      "a: |write 1? ; b: |write 2? ; c:            |read 1| |read 2| |read 1|",
      "no such order fits",
    ],
  ])("%s gets its own reason", (_, drawing, reason) => {
    expect(explained(drawing)[1]).toContain(reason);
  });

  test("no simple reason applies to any answer of a valid history", () => {
    const mixes = [
      { read: 3, write: 2, cas: 3, delete: 1 },
      { read: 1, add: 2 },
      { read: 1, append: 2 },
      { read: 3, write: 1, cas: 1, add: 1, append: 1, delete: 1 },
    ];
    for (let seed = 0; seed < 240; seed += 1) {
      const options = {
        clients: 4,
        keys: 1,
        operations: 25,
        indefinitePercent: seed % 5 === 0 ? 20 : 0,
        failPercent: 5,
      };
      const variety = { mix: mixes[seed % 4] ?? {}, values: (seed % 3) * 2, appendResults: seed % 8 < 4 };
      const { operations } = historyOf(randomHistory(createRandom(seed), { ...options, ...variety }));
      const reasons = operations.flatMap((each) =>
        each.outcome === "ok" ? (simpleReason(each, operations, []) ?? []) : [],
      );
      expect(reasons, `seed ${seed}`).toEqual([]);
    }
  });
});

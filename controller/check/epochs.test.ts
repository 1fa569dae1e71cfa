import { describe, expect, it } from "vitest";
import { judge } from "./check.ts";
import { counted } from "./epochs.fixture.ts";
import { epochsOf, judgeEpochs } from "./epochs.ts";
import { historyOf } from "./history/operations.ts";

const verdictOn = (script: string) => judgeEpochs(historyOf(counted(script)));
const lostIn = (script: string) => epochsOf(historyOf(counted(script)).operations)?.map(({ lost }) => lost.length);

describe("a counter whose leader answers before it replicates", () => {
  it.each([
    ["no change of the leader", "a1=0 a1+1 a1+2", [0]],
    ["a successor that has everything", "a1=0 a1+1 a1+2 b2=2 b2+3", [0, 0]],
    ["a successor that lacks the last adds", "a1=0 a1+1 a1+2 a1+3 b2=1 b2+2", [2, 0]],
    ["a deposed leader that goes on answering", "a1=0 a1+1 b2=1 b2+2 b2+3 a1=1 a1+2 a1=2 b2+4", [1, 0]],
    ["a successor that only reads", "a1=0 a1+1 a1+2 b2=0", [2, 0]],
    ["losses of two leaders", "a1=0 a1+1 a1+2 b2=1 b2+2 b2+3 b2+4 c3=2 c3+3", [1, 2, 0]],
    ["an unknown add that has survived", "a1=0 a1+1 a? b2=2 b2+3", [0, 0]],
    ["an unknown add among the lost ones", "a1=0 a1+1 a? c1=2 c1+3 b2=1 b2+2", [1, 0]],
    ["an unknown add that takes a lost add's number", "a1=0 a1+1 a1+2 b2=1 b? c2=2 c2+3", [1, 0]],
    ["a repeated add that gets its first answer", "a1=0 c1=0 a( c1+2 b2=2 b2+3 a2)1", [0, 0]],
    ["a repeated add that the successor executes again", "a1=0 c1=0 a( c1+2 b2=0 b2+1 a2)2", [1, 0]],
    ["a durable add before the lost ones", "a1=0 a1+1! a1+2 b2=1", [1, 0]],
  ])("is valid with %s, and the losses are exact", (_, script, lost) => {
    expect(verdictOn(script).verdict).toBe("valid");
    expect(lostIn(script)).toEqual(lost);
  });

  it.each([
    ["one leader gives a number twice", "a1=0 a1+1 a1+1"],
    ["one leader forgets an add", "a1=0 a1+1 a1+2 a1=1"],
    ["one leader counts an add twice", "a1=0 a1+1 a1+3"],
    ["the counter does not begin at 0", "a1=4 a1+5"],
    ["the lost adds have a gap", "a1=0 a1+1 a1+3 b2=1"],
    ["the lost adds have a gap, while a later leader has other clients", "a1=0 a1+1 b2=1 b2+2 b2+3 a1+3"],
    ["a deposed leader forgets an add", "a1=0 a1+1 b2=0 a1+2 a1=1"],
    ["the second of three leaders repeats a lost number", "a1=0 a1+1 b2=1 b2+2 b2+2 c3=1"],
    ["the successor has more than was sent", "a1=0 a1+1 b2=2"],
    ["a lost add returns", "a1=0 a1+1 a1+2 b2=1 b2=2"],
    ["a repeated add counts under both leaders", "a1=0 a( b2=1 a2)2"],
    ["an unknown add counts under both leaders", "a1=0 a? b2=1 b2+3"],
    ["a durable add is lost", "a1=0 a1+1 a1+2! b2=1"],
    ["a leader lacks what its predecessor began with", "a1=0 a1+1 b2=1 c3=0"],
  ])("is invalid if %s", (_, script) => {
    const { verdict, operations, diagram } = verdictOn(script);
    expect(verdict).toBe("invalid");
    expect(operations.length).toBeGreaterThan(0);
    expect(diagram).not.toBe("");
  });

  it("is unknown if a leader's first value was not read", () => {
    expect(verdictOn("a1=0 a1+1 a1+2 b2+2")).toMatchObject({
      verdict: "unknown",
      reason: expect.stringMatching(/inherited/),
    });
  });

  it("has the statistics of the whole history, which is not linearizable", () => {
    const history = historyOf(counted("a1=0 a1+1 a1+2 b2=1 b2+2"));
    expect(judgeEpochs(history).statistics).toMatchObject({ operations: 5, ok: 5, keys: 1 });
    expect(judge(history).verdict).toBe("invalid");
  });
});

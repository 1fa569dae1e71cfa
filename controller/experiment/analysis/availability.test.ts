import { describe, expect, it } from "vitest";
import type { Operation } from "../../check/index.ts";
import { Availability } from "./availability.ts";

/** An operation with these times; without an end it was still open at the end of the run. */
function operation(invokedAtUs: number, completedAtUs: number | null, outcome: Operation["outcome"] = "ok"): Operation {
  const lines = { board: null, token: null, invokeLine: invokedAtUs, completeLine: completedAtUs };
  return {
    process: "c1",
    op: "read",
    key: "x",
    value: undefined,
    result: null,
    outcome,
    invokedAtUs,
    completedAtUs,
    ...lines,
  };
}

describe("the first answer after a moment", () => {
  const availability = new Availability(
    [operation(10, 20), operation(30, 90), operation(40, 50, "info"), operation(60, 80)],
    100,
  );

  it("given that earlier requests count, then it is the first answer", () => {
    expect(availability.firstAnswerUs(0, false)).toBe(20);
    expect(availability.firstAnswerUs(21, false)).toBe(80);
    expect(availability.firstAnswerUs(81, false)).toBe(90);
  });

  it("given that only later requests count, then open operations are ignored", () => {
    expect(availability.firstAnswerUs(15, true)).toBe(80);
    expect(availability.firstAnswerUs(61, true)).toBeNull();
  });

  it("given no further answers, then there is none", () => {
    expect(availability.firstAnswerUs(91, false)).toBeNull();
  });
});

describe("stalls", () => {
  it("given a period with waiting operations and no answer, then it is a stall", () => {
    const availability = new Availability(
      [operation(0, 5), operation(10, 200), operation(20, 210), operation(220, 225)],
      300,
    );
    expect(availability.stalls(50)).toEqual([{ fromUs: 10, toUs: 200, answered: true, operations: 2, longestUs: 190 }]);
  });

  it("given a period without requests, then it is not a stall", () => {
    expect(new Availability([operation(0, 5), operation(500, 505)], 600).stalls(50)).toEqual([]);
  });

  it("given no answer until the end, then the stall lasts until the end of the run", () => {
    expect(new Availability([operation(0, 5), operation(10, null, "info")], 300).stalls(50)).toEqual([
      { fromUs: 10, toUs: 300, answered: false, operations: 1, longestUs: 290 },
    ]);
  });

  it("given that the last waiting client gives up, then the stall ends there, without an answer", () => {
    expect(new Availability([operation(0, 5), operation(10, 100, "info")], 300).stalls(50)).toEqual([
      { fromUs: 10, toUs: 100, answered: false, operations: 1, longestUs: 90 },
    ]);
  });

  it("given several stalls, then idle time does not count for the longest", () => {
    const availability = new Availability(
      [operation(0, 5), operation(10, 60), operation(290, 300), operation(300, 320)],
      400,
    );
    expect(availability.longestStall()).toMatchObject({ fromUs: 10, toUs: 60 });
    expect(new Availability([], 400).longestStall()).toBeNull();
  });
});

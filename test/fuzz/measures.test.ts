import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { type Counters, instrument, unreachedOf } from "./branches.ts";
import { applied, changedSources, changesOf, disjointGroups, named, sampleOf } from "./changes.ts";

const source = {
  path: "example.ts",
  text: `function decide(a, b, c) {
  assertInvariant(a !== 7, "a is not 7", () => String(a));
  if (a < 0) throw new RangeError("a is negative");
  if (a > 9) {
    report("a is large");
    return 0;
  }
  if (a > 0) report(b ?? 5);
  return a && b && c;
}`,
};

describe("the coverage of a campaign", () => {
  const { counting, measured } = instrument(source);
  const counters: Counters = runInNewContext(`${counting.text}; decide(1, 2, 3); __coverage__["example.ts"]`, {
    assertInvariant: () => undefined,
    report: () => undefined,
  });

  it("given one run, then each stretch that it missed is listed once, and assertions are set apart", () => {
    expect(unreachedOf(measured, counters).map(({ place, code, isAssertion }) => [place, code, isAssertion])).toEqual([
      ["example.ts:2", 'assertInvariant(a !== 7, "a is not 7", () => «String(a)»', true],
      ["example.ts:3", 'if (a < 0) «throw new RangeError("a is negative");»', true],
      ["example.ts:5", '«report("a is large"); return 0;»', false],
      ["example.ts:8", "never false: if (a > 0) report(b ?? 5);", false],
      ["example.ts:8", "if (a > 0) report(b ?? «5»", false],
    ]);
  });

  it.each([
    ["if (!(error instanceof InvariantViolation)) throw error;", true],
    ["if (!(error instanceof DiskError)) throw error;", false],
    ["if (!(other instanceof InvariantViolation)) throw error;", false],
    ["if (error instanceof InvariantViolation) throw error;", false],
    ["if (!(error instanceof InvariantViolation)) retry();", false],
  ])("given a catch that begins with `%s`, then it is an assertion's failure path: %s", (first, isAssertion) => {
    const { counting, measured } = instrument({
      path: "catch.ts",
      text: `try { step(); } catch (error) { ${first} stop(); }`,
    });
    const counters = runInNewContext(`${counting.text}; __coverage__["catch.ts"]`, { step: () => undefined });
    expect(unreachedOf(measured, counters)).toMatchObject([{ isAssertion }]);
  });
});

describe("mechanical changes", () => {
  it("given assertions and messages, then they are not changed", async () => {
    const places = new Set((await changesOf(source)).map(({ place }) => place));
    expect([...places]).toEqual([1, 4, 8, 9].map((line) => `example.ts:${line}`));
  });

  it("given another operator, then its operands stay the same", async () => {
    const lastLines = (await changesOf(source)).map((change) => applied(change).text.split("\n").at(-2));
    expect(lastLines).toContain("  return (a || b) && c;");
  });

  it("given changes that overlap, then they get different groups, and each group applies as a whole", () => {
    const changes = named({ path: "sum.ts", text: "one + two" }, [
      { start: 0, end: 3, replacement: "1" },
      { start: 0, end: 9, replacement: "0" },
      { start: 6, end: 9, replacement: "2" },
    ]);
    expect(disjointGroups(changes).map(changedSources)).toEqual([
      [{ path: "sum.ts", text: "1 + 2" }],
      [{ path: "sum.ts", text: "0" }],
    ]);
  });

  it("given lines added above, then a seed selects the same sample; another seed selects another", async () => {
    const names = async (text: string, seed: number) =>
      sampleOf(await changesOf({ ...source, text }), 5, seed).map(({ name }) => name);
    const sample = await names(source.text, 1);
    expect(new Set(sample).size).toBe(5);
    expect(await names(`// A comment.\n${source.text}`, 1)).toEqual(sample);
    expect(await names(source.text, 2)).not.toEqual(sample);
  });
});

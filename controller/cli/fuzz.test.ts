import { afterAll, describe, expect, it } from "vitest";
import { createTestShell } from "../base/shell.fixture.ts";

const shell = createTestShell();
const { adrift } = shell;
afterAll(() => shell.remove());

describe("adrift fuzz", () => {
  it("given Ctrl-C, then it prints the results so far, and the status is 2", async () => {
    const { status, out } = await adrift(["fuzz", "--seeds", "100"], { interrupted: true });
    expect(status).toBe(2);
    expect(out).toContain("Stopped before the end");
  });

  it("given Ctrl-C while it tests mutants, then unfinished ones count as neither caught nor missed", async () => {
    const { status, out } = await adrift(["fuzz", "--mutant", "all", "--json"], { interrupted: true });
    expect(status).toBe(2);
    expect(JSON.parse(out)).toEqual({
      mutants: [],
      caught: 0,
      missed: 0,
      unfinished: expect.any(Number),
      interrupted: true,
    });
  });

  it.each([
    [
      "a mutant of the other replication",
      ["--mutant", "counts-a-diverging-fetch", "--replication", "push"],
      /only pull replication has\. Use --replication pull/,
    ],
    ["an unknown mutant", ["--mutant", "takes-half"], /no mutant "takes-half" \(known: all, votes-/],
    ["--watch with --json", ["--watch", "--json"], /cannot be used with/],
    ["no seeds", ["--seeds", "0"], /'0' is invalid\. It must be a whole number from 1/],
    ["a negative start", ["--from", "-5"], /'-5' is invalid/],
    ["no time", ["--minutes", "0"], /'0' is invalid\. It must be a number above 0/],
    ["time that is not a number", ["--minutes", "soon"], /'soon' is invalid/],
  ])("given %s, then the error gives the allowed values, and the status is 64", async (_, options, message) => {
    const { status, out, err } = await adrift(["fuzz", ...options]);
    expect({ status, out }).toEqual({ status: 64, out: "" });
    expect(err).toMatch(message);
  });
});

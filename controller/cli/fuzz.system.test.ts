import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { createTestShell } from "../base/shell.fixture.ts";

const shell = createTestShell();
const { adrift } = shell;
afterAll(() => shell.remove());

describe("adrift fuzz", () => {
  it("given seeds without a failure, then it prints the figures", async () => {
    const { status, out } = await adrift(["fuzz", "--seeds", "1", "--from", "3", "--json"]);
    const document = JSON.parse(out);
    expect(status).toBe(0);
    expect(document).toMatchObject({ seeds: 1, from: 3, failed: 0, failures: [], undecided: [], interrupted: false });
    for (const figure of ["virtualSeconds", "wallSeconds", "speedup", "speedupPerCore", "operations", "elections"]) {
      expect(document[figure]).toBeGreaterThan(0);
    }
    expect(Object.keys(document.faults)).not.toEqual([]);
  });

  it("given --no-strength, then the figures are the last that it prints", async () => {
    const { status, out } = await adrift(["fuzz", "--seeds", "20", "--no-strength"]);
    expect({ status, out }).toEqual({ status: 0, out: expect.stringMatching(/^CLEAN.*fingerprint +\w+\n$/s) });
  });

  it("given a mutant, then it is caught, its faults are shrunk, and the run is stored and can be replayed", async () => {
    const mutant = "takes-half-for-a-majority";
    const { status, out } = await adrift(["fuzz", "--mutant", mutant, "--json"]);
    expect(status).toBe(0);
    const [report] = JSON.parse(out).mutants;
    expect(report).toMatchObject({
      name: mutant,
      section: "§3.4",
      caught: true,
      by: expect.any(String),
      faults: expect.any(Array),
    });
    expect(report.command).toBe(`npx adrift fuzz --seeds 1 --from ${report.seed} --mutant ${mutant}`);
    expect(existsSync(join(shell.folder, report.run, "report.html"))).toBe(true);
    expect((await adrift(["replay", report.run])).status).toBe(0);
  });

  it.each([
    ["a mutant of pull", ["--mutant", "keeps-fetches-parked-at-a-commit"]],
    ["pull on a bench", ["--mutant", "takes-half-for-a-majority", "--replication", "pull"]],
    ["pull in the core alone", ["--mutant", "counts-a-diverging-fetch", "--from", "4", "--seeds", "1"]],
  ])("given %s, then the command and the stored run repeat the failure with pull", async (_, options) => {
    const [report] = JSON.parse((await adrift(["fuzz", ...options, "--json"])).out).mutants;
    expect(report).toMatchObject({ caught: true, replication: "pull" });
    const again = await adrift(report.command.split(" ").slice(2));
    expect(again.out).toContain(`Seed ${report.seed}, with pull: ${report.by}`);
    expect((await adrift(["replay", report.run])).status).toBe(0);
  });

  it("given too few seeds for a mutant, then it is missed, and the status is 1", async () => {
    const { status, out } = await adrift([
      "fuzz",
      "--mutant",
      "skips-the-consistency-check",
      "--seeds",
      "1",
      "--from",
      "2",
    ]);
    expect(status).toBe(1);
    expect(out).toContain("MISSED  skips-the-consistency-check");
    expect(out).toContain("1 mutant: 0 caught, 1 missed");
  });
});

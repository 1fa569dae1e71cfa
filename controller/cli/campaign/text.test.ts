import { describe, expect, it } from "vitest";
import { painter } from "../../base/paint.ts";
import type { SeedSummary } from "../../experiment/fuzz/jobs.ts";
import { cheapSeedsFirst } from "../../experiment/fuzz/seed.ts";
import { Tally } from "../../experiment/fuzz/totals.ts";
import type { Campaign } from "../../runs/campaign/results.ts";
import { campaignText } from "./text.ts";

const summary = (seed: number): SeedSummary => ({
  kind: "seed",
  seed,
  failure: null,
  crashed: false,
  undecided: false,
  lostRecords: 0,
  fingerprint: `f${seed}`,
  virtualUs: seed * 1_000_000,
  busyMs: 10,
  events: 5,
  operations: { ok: 3, fail: 1, info: 1 },
  elections: 1,
  faults: { cut: seed },
  network: null,
  situations: ["a board leads again"],
});

describe("the figures of a campaign", () => {
  const totalsOf = (...seeds: readonly number[]) => {
    const tally = new Tally();
    for (const seed of seeds) tally.add(summary(seed));
    return tally.totals();
  };

  it("given seeds that finish in another order, then the figures are identical; given other seeds, the fingerprint differs", () => {
    expect(totalsOf(1, 2, 3)).toEqual(totalsOf(3, 1, 2));
    expect(totalsOf(1, 2, 3)).toMatchObject({ seeds: 3, virtualSeconds: 6, operations: { ok: 9 }, faults: { cut: 6 } });
    expect(totalsOf(1, 2).fingerprint).not.toBe(totalsOf(1, 3).fingerprint);
  });
});

describe("the order of a campaign's seeds", () => {
  it("begins with the hostile ones, and has each seed of the range once", () => {
    expect([...cheapSeedsFirst(3, 7)]).toEqual([4, 8, 3, 5, 6, 7, 9]);
    const range = Array.from({ length: 250 }, (_, at) => 7 + at);
    expect([...cheapSeedsFirst(7, 250)].sort((one, other) => one - other)).toEqual(range);
  });
});

describe("the report of a campaign", () => {
  const clean: Campaign = {
    from: 5,
    replication: "both",
    totals: new Tally().totals(),
    failures: [],
    strength: null,
    interrupted: false,
    wallSeconds: 1,
    cores: 2,
  };
  const failure = {
    by: "election safety",
    detail: "two leaders",
    atUs: 1,
    replication: "push" as const,
    command: "npx adrift fuzz --seeds 1 --from 7",
  };
  const textOf = (campaign: Campaign) => campaignText(campaign, painter(false), 80);

  it("given no failure, then it is clean", () => {
    expect(textOf(clean)).toMatch(/^CLEAN {2}0 seeds\n/);
  });

  it("given histories that the checker could not decide, then it prints their seeds in order", () => {
    const tally = new Tally();
    for (const seed of [9, 7]) tally.add({ ...summary(seed), undecided: true });
    const text = textOf({ ...clean, totals: tally.totals() });
    expect(text).toMatch(/^UNDECIDED/);
    expect(text).toContain("\nThe checker could not decide the history of 2 seeds within its limits: 7, 9.\n");
  });

  it("given losses that the settings allow, then it is clean, and counts them", () => {
    const tally = new Tally();
    for (const lostRecords of [16, 0, 1]) tally.add({ ...summary(lostRecords), lostRecords });
    const text = textOf({ ...clean, totals: tally.totals() });
    expect(text).toMatch(/^CLEAN/);
    expect(text).toMatch(/losses +17 acknowledged records in 2 seeds whose weak settings/);
  });

  it("given a failure, then it prints the check, the faults that it needs, and the command that reproduces it", () => {
    const first = { ...failure, seed: 7, faults: ["at 1s: crash leader for 2s"], run: "runs/x" };
    const text = textOf({
      ...clean,
      failures: [first, { ...failure, seed: 9, replication: "pull", faults: null, run: null }],
    });
    expect(text).toMatch(/^2 FAILED/);
    expect(text).toContain(
      "Seed 7: election safety\n  two leaders\n  It fails with 1 fault:\n    at 1s: crash leader for 2s\n",
    );
    expect(text).toContain(
      "  npx adrift fuzz --seeds 1 --from 7\n  npx adrift open runs/x\n  npx adrift replay runs/x\n",
    );
    expect(text).toContain("Also failed:\n  seed 9, with pull: election safety\n");
  });
});

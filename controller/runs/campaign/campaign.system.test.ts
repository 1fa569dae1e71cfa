import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterAll, describe, expect, it } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import type { Shell, Stream } from "../../base/shell.ts";
import { drawScenario } from "../../experiment/fuzz/scenario.ts";
import type { FromWorker } from "../../page/worker/protocol.ts";
import { Runs } from "../../page/worker/runs.ts";
import { wholeParts } from "../../page/worker/whole-parts.ts";
import { openedRunOf } from "../opened-run.ts";
import { readRunFolder } from "../stored-run.ts";
import { runCampaign } from "./campaign.ts";
import { codeHash, mergeShards, partOf, shardField } from "./shards.ts";
import { storeSeed } from "./store.ts";

const test = createTestShell();
afterAll(() => test.remove());

const silent: Stream = { write: () => undefined, isTerminal: false, isColoured: false, isClosed: false, columns: 100 };
const shell: Shell = {
  out: silent,
  err: silent,
  input: Readable.from([]),
  folder: test.folder,
  commandLine: "adrift fuzz",
  noteInterruption: () => ({ isRequested: false }),
};

const unlimited = { durationMs: Number.POSITIVE_INFINITY, measuresStrength: true };

describe("a clean campaign", () => {
  it("given Ctrl-C while it measures its strength, then the verdict was already told, and stands", async () => {
    const interruption = { isRequested: false };
    const told: unknown[] = [];
    const campaign = await runCampaign(
      { ...shell, noteInterruption: () => interruption },
      { ...unlimited, from: 1, seedsMax: 20, mutant: null },
      { verdict: (verdict) => told.push(verdict), startsStrength: () => (interruption.isRequested = true) },
    );
    expect([interruption.isRequested, told]).toEqual([true, [campaign]]);
    expect(campaign).toMatchObject({ totals: { seeds: 20 }, failures: [], interrupted: false, strength: null });
  });
});

describe("a campaign that finds something", () => {
  it("given the results of its shards, then it reports and shrinks the same failures as one machine", async () => {
    const whole = { ...unlimited, from: 4, seedsMax: 5, mutant: "takes-half-for-a-majority" };
    for (const index of [1, 2]) {
      const part = await runCampaign(shell, { ...whole, ...partOf(whole, { index, count: 2 }) });
      const shard = shardField({ index, count: 2 }, codeHash(), whole, part);
      expect(part.failures).not.toEqual([]);
      writeFileSync(join(test.folder, `${index}.json`), JSON.stringify({ shard }));
    }
    const merged = await runCampaign(shell, { ...mergeShards(test.folder, ["2.json", "1.json"]), ...whole });
    const { failures } = await runCampaign(shell, whole);
    expect(merged.failures).toEqual(failures.map((each) => ({ ...each, run: each.run && expect.any(String) })));
  });

  it("tells the first failure while other seeds have not yet run", async () => {
    const interruption = { isRequested: false };
    const { totals, failures } = await runCampaign(
      { ...shell, noteInterruption: () => interruption },
      { ...unlimited, from: 1, seedsMax: 10_000, mutant: "takes-half-for-a-majority" },
      { firstFailure: () => (interruption.isRequested = true) },
    );
    expect(failures).not.toEqual([]);
    expect(totals.seeds).toBeLessThan(10_000);
  });

  it("shows the steps of the first failure while other seeds have not yet run", async () => {
    const interruption = { isRequested: false };
    const shown: unknown[] = [];
    const { totals } = await runCampaign(
      { ...shell, noteInterruption: () => interruption },
      { ...unlimited, from: 1, seedsMax: 10_000, mutant: "votes-without-looking-at-the-log" },
      { firstShrunk: ({ faults }) => (interruption.isRequested = shown.push(faults) > 0) },
    );
    expect(shown).toEqual([expect.arrayContaining([expect.any(String)])]);
    expect(totals.seeds).toBeLessThan(10_000);
  });

  it("given a mutant, then the first failing seed is shrunk and stored, and the others are listed", async () => {
    // Its damage shows only when a board restarts, so the failure needs at least one fault.
    const mutant = "forgets-its-term";
    const campaign = await runCampaign(shell, { ...unlimited, from: 9, seedsMax: 2, mutant });
    const [first, second] = campaign.failures;
    expect(first).toMatchObject({
      by: expect.any(String),
      faults: expect.arrayContaining([expect.stringMatching(/^at .*: /)]),
      command: `npx adrift fuzz --seeds 1 --from ${first?.seed} --mutant ${mutant}`,
    });
    expect(existsSync(join(test.folder, first?.run ?? "nowhere", "report.html"))).toBe(true);
    expect((await test.adrift(["replay", first?.run ?? "nowhere"])).status).toBe(0);
    expect(second).toMatchObject({ faults: null, run: null });
    expect(repeatOnPage(first?.run ?? "nowhere")).toMatchObject({
      isSame: true,
      isLast: true,
      failure: { atUs: first?.atUs, text: expect.stringContaining(first?.detail ?? "nothing") },
    });
  });

  it("given a seed with slow links, which the page cannot simulate, then it shows the failure from the run's records", async () => {
    expect(drawScenario(2).slowLinks).not.toBeNull();
    const { failures } = await runCampaign(shell, { ...unlimited, from: 2, seedsMax: 1, mutant: "forgets-its-term" });
    const [{ run, atUs, detail }] = failures;
    expect((await test.adrift(["replay", run])).status).toBe(0);
    expect(openedRunOf(readRunFolder(run, test.folder))).toMatchObject({
      kind: "recorded",
      film: { summary: { failure: { atUs, text: expect.stringContaining(detail) } } },
    });
  });

  it("given a hostile seed, then its schedule is shrunk and stored, and it can be opened and repeated", async () => {
    const mutant = "counts-itself-before-durable";
    const campaign = await runCampaign(shell, { ...unlimited, from: 4, seedsMax: 1, mutant });
    const [{ by, faults, run } = {}] = campaign.failures;
    expect(by).toBe("what is committed is on the disks of a majority");
    expect(faults?.length).toBeLessThan(40);
    expect(await test.adrift(["replay", `${run}`])).toMatchObject({ status: 0, out: expect.stringContaining(`${by}`) });
    expect((await test.adrift(["open", `${run}`, "--export", "site"])).status).toBe(0);
    expect(readFileSync(join(test.folder, "site", "index.html"), "utf8")).toContain(faults?.at(-1));

    const record = join(test.folder, `${run}`, "run.json");
    writeFileSync(record, JSON.stringify({ ...JSON.parse(readFileSync(record, "utf8")), mutant: null }));
    const repaired = await test.adrift(["replay", `${run}`]);
    expect(repaired).toMatchObject({ status: 1, out: expect.stringContaining("No check fails now.") });

    writeFileSync(join(test.folder, `${run}`, "schedule.json"), "{}");
    const broken = await test.adrift(["replay", `${run}`]);
    expect(broken).toMatchObject({ status: 64, err: expect.stringContaining("schedule.json is invalid") });
  });

  it("given a run that a disk test has changed, then the page shows its records, and repeats the others", async () => {
    for (let seed = 1; ; seed += 2) {
      const run = (await storeSeed(shell, seed, { mutant: null, onlyFaults: [] }, "push")) ?? "nowhere";
      if (openedRunOf(readRunFolder(run, test.folder)).kind === "recorded") break;
      expect(repeatOnPage(run).isSame).toBe(true);
    }
  });

  /** Repeats a stored run as the page does. */
  function repeatOnPage(run: string) {
    const opened = openedRunOf(readRunFolder(run, test.folder));
    if (opened.kind !== "simulated") throw new Error("The run is not simulated.");
    const replies: FromWorker[] = [];
    const runs = new Runs(
      (message) => replies.push(message),
      (callback) => callback(),
      wholeParts,
    );
    runs.receive({ type: "run", id: 1, run: opened.run, sinceUs: null, untilUs: opened.run.experiment.durationUs });
    const [part] = replies;
    if (part?.type !== "part") throw new Error(`The page gets ${JSON.stringify(part)}`);
    const { fingerprint, isLast } = part;
    return { isSame: fingerprint === opened.fingerprint, isLast, failure: part.part.summary.failure };
  }
});

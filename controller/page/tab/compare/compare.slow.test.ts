import { describe, expect, test } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { builtInBench } from "../../../base/built-in.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import { allParts } from "../../../experiment/parts.ts";
import { Film } from "../../film/film.ts";
import { Recorder } from "../../film/recorder.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { type Branch, withOtherReplication } from "../branch.ts";
import { align, type Both } from "./align.ts";
import { costRows } from "./costs.ts";
import { differenceOf } from "./difference.ts";
import { titlesOf } from "./titles.ts";

const quiet: RunDescription = {
  bench: parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml"),
  experiment: parseExperiment("duration: 6s\nworkload: { clients: 3, operationsPerSecond: 20 }", "quiet.yaml"),
  seed: 6,
  mutant: null,
  acts: [],
};
/** The leader of seed 6 is pi-3. */
const cutLeader = { ...quiet, acts: [{ atUs: 3_000_000, name: "cut", target: "pi-3" }] } as const;
const cutFollower = { ...quiet, acts: [{ atUs: 2_000_000, name: "cut", target: "pi-1" }] } as const;

function branchOf(run: RunDescription): Branch {
  const film = new Film(run.bench);
  const recorder = new Recorder(run.experiment, run.bench, { seed: run.seed }, allParts);
  for (const act of run.acts) {
    recorder.to(act.atUs);
    recorder.session.act(act);
  }
  recorder.to(run.experiment.durationUs);
  film.append(recorder.takePart());
  return { run, film };
}

function compare(one: RunDescription, other: RunDescription) {
  return compareBranches([branchOf(one), branchOf(other)]);
}

function compareBranches(runs: Both<Branch>) {
  const { zeroUs, zeroName, recoveries } = align(runs);
  const summaries = [runs[0].film.summary, runs[1].film.summary] as const;
  const { sentence, rows } = differenceOf(summaries, recoveries, costRows(runs, 6_000_000));
  return { zeroUs, zeroName, sentence, table: Object.fromEntries(rows.map(([label, ...texts]) => [label, texts])) };
}

describe("two runs side by side", () => {
  test("given two courses of a run, then their common past stays in the same place", () => {
    const { zeroUs, sentence, table } = compare(cutLeader, cutFollower);
    expect(zeroUs).toEqual([2_000_000, 2_000_000]);
    expect(sentence).toMatch(/^A answers again 0\.\d\d s later\.$/);
    expect(table).toMatchObject({
      Verdict: ["✓ Valid", "✓ Valid"],
      "New leader": [expect.stringMatching(/^after 0\.\d\d s$/), "kept"],
    });
  });

  test("given another seed, then both first faults are in the same place", () => {
    const { zeroUs, zeroName } = compare(cutLeader, { ...cutFollower, seed: 7 });
    expect([zeroUs, zeroName]).toEqual([[3_000_000, 2_000_000], "first fault"]);
  });

  test("given a branch and the quiet future from which it departed, then only the branch has a fault", () => {
    const { zeroUs, sentence, table } = compare(quiet, cutLeader);
    expect(zeroUs).toEqual([3_000_000, 3_000_000]);
    expect(sentence).toMatch(/^Only B has a fault, and answers resume after 0\.\d\d s\.$/);
    expect(table["New leader"]?.[0]).toBe("no fault");
  });

  test("given no fault, then both begin in the same place", () => {
    expect(compare(quiet, { ...quiet, seed: 7 })).toMatchObject({
      zeroUs: [0, 0],
      zeroName: "start",
      sentence: "Neither run has a fault.",
    });
  });
});

test("given a run with push, then the same seed with pull has its own title and costs", () => {
  const pulled = withOtherReplication(cutLeader);
  expect(titlesOf([cutLeader, pulled])).toEqual(["Push: the leader sends entries", "Pull: followers fetch entries"]);
  const { table } = compare(cutLeader, pulled);
  expect(table["Median answer"]?.[1]).toMatch(/^\d\.\d ms$/);
  expect(table["Messages"]?.[1]).toMatch(/^\d+ a second$/);
  expect(table["Messages"]?.[1]).not.toBe(table["Messages"]?.[0]);
});

describe("the sentence of a comparison", () => {
  const { experiment } = quiet;
  const alone = { ...quiet, experiment: { ...experiment, workload: { ...experiment.workload, clients: 0 } } };
  const cuts = (...targets: string[]) => targets.map((target) => ({ atUs: 3_000_000, name: "cut", target }) as const);
  const unasked = { ...alone, acts: cuts("pi-3") };
  const writeAt = (target: string) => ({ atUs: 4_500_000, name: "writeAt", target }) as const;
  const refused = { ...alone, acts: [...cuts("pi-1"), writeAt("pi-1.x=1")] };
  const askedLate = { ...alone, acts: [...cuts("pi-1"), writeAt("pi-3.x=1")] };

  test("given no request after the fault, then it claims no wait", () => {
    expect(compare(unasked, { ...unasked, seed: 7 })).toMatchObject({
      sentence: "In both runs, no client asks after the fault.",
      table: { "Answers again": ["none asked", "none asked"] },
    });
  });

  test("given one failed request, then it claims no outage without end", () => {
    expect(compare(askedLate, refused).sentence).toBe(
      "In A, answers resume after 1.50 s. In B, the only later request fails.",
    );
  });

  test("given a fault that both runs share, then neither counts as free of faults", () => {
    const cutAgain = { ...unasked, acts: [...unasked.acts, { atUs: 5_000_000, name: "cut", target: "pi-1" } as const] };
    expect(compare(unasked, cutAgain).sentence).toBe("Only B has a further fault, and no client asks after the fault.");
  });

  /** What a reader concludes from the table alone. */
  function expectedFrom({ Verdict = [], "Answers again": [a = "", b = ""] = [] }: Record<string, string[]>): string[] {
    const [one, other] = Verdict.map((text) => text.slice(2).toLowerCase());
    const verdicts =
      one === other ? (one === "valid" ? [] : [`Both runs are ${one}.`]) : [`A is ${one}, B is ${other}.`];
    const clause = (text: string): string =>
      ({ "none asked": "no client asks after the fault", "0 of 1": "the only later request fails" })[text] ??
      (text.startsWith("after") ? `answers resume ${text}` : `${text} later requests succeed`);
    if (a === "no fault" && b === "no fault") return [...verdicts, "Neither run has a fault."];
    if (a.startsWith("no ")) return [...verdicts, `Only B has a ${a.slice(3)}, and ${clause(b)}.`];
    if (b.startsWith("no ")) return [...verdicts, `Only A has a ${b.slice(3)}, and ${clause(a)}.`];
    const laterS = Number.parseFloat(a.replace(/^after |.*/, "")) - Number.parseFloat(b.replace(/^after |.*/, ""));
    if (Number.isNaN(laterS))
      return [...verdicts, a === b ? `In both runs, ${clause(a)}.` : `In A, ${clause(a)}. In B, ${clause(b)}.`];
    if (Math.abs(laterS) < 0.015) return [...verdicts, "Both runs answer again about equally soon."];
    return [...verdicts, `${laterS > 0 ? "A" : "B"} answers again ${Math.abs(laterS).toFixed(2)} s later.`];
  }

  test("for every pair of many runs, it follows from the table beside it", () => {
    const noMajority = { ...quiet, acts: cuts("pi-1", "pi-2", "pi-3") };
    const runs = [quiet, cutLeader, noMajority, unasked, refused, askedLate];
    const branches = [...runs, ...runs.map((run) => withOtherReplication({ ...run, seed: 7 }))].map(branchOf);
    const withSummary = ({ run, film }: Branch, part: Partial<Film["summary"]>): Branch => {
      return { run, film: Object.assign(Object.create(film), { summary: { ...film.summary, ...part } }) };
    };
    const judged = branches
      .slice(0, 2)
      .flatMap((branch) => [
        withSummary(branch, { undecided: "A fault did not happen." }),
        withSummary(branch, { undecided: "A fault did not happen.", failure: { atUs: 0, text: "Broken." } }),
      ]);
    const all = [...branches, ...judged];
    const pairs = all.flatMap((one) => all.map((other) => compareBranches([one, other])));
    for (const { sentence, table } of pairs) expect(sentence).toBe(expectedFrom(table).join(" "));
    expect(new Set(pairs.flatMap(({ table }) => table["Verdict"])).size).toBe(3);
    expect(new Set(pairs.map(({ sentence }) => sentence.replaceAll(/[\d.]+/g, ""))).size).toBeGreaterThan(30);
  });

  test("given figures of a service or a test, then it speaks of those, and the table has no leader", () => {
    const { summary } = branchOf(cutLeader).film;
    const having = (name: string, value: number) => ({
      ...summary,
      figures: [{ name, label: name, value, text: `${value}` }],
    });
    const recoveries = [summary.recoveries[0] ?? null, null] as const;
    expect(differenceOf([having("lost", 3), having("lost", 0)], recoveries, [])).toEqual({
      sentence: "A loses 3 acknowledged changes, B loses nothing.",
      rows: [
        ["Verdict", "✓ Valid", "✓ Valid"],
        ["Lost", "3", "0"],
      ],
    });
    expect(differenceOf([having("runs", 9), summary], recoveries, [])).toMatchObject({
      sentence: "Both runs are valid.",
      rows: [expect.anything(), ["Runs", "9", "–"]],
    });
  });
});

test("titles name what distinguishes two runs", () => {
  expect(titlesOf([cutLeader, quiet])).toEqual(["Cut pi-3 at 3.00 s", "Without that"]);
  expect(titlesOf([cutLeader, cutFollower])).toEqual(["Cut pi-3 at 3.00 s", "Cut pi-1 at 2.00 s"]);
  expect(titlesOf([{ ...quiet, mutant: "votes-twice-in-a-term" }, quiet])).toEqual([
    "Broken rule: votes twice in a term",
    "All rules followed",
  ]);
  const stored = { ...quiet, name: "2026-03-04T05-06-07-cuts" };
  expect(titlesOf([{ ...stored, recordedOn: "rack" }, quiet])).toEqual(["On the rack", "Simulated"]);
  expect(titlesOf([stored, { ...stored, name: "2026-03-11T05-06-07-cuts" }])).toEqual([
    "2026-03-04 05:06",
    "2026-03-11 05:06",
  ]);
});

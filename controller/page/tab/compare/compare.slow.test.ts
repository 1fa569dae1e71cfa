import { describe, expect, test } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { builtInBench } from "../../../base/built-in.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import { allParts } from "../../../experiment/parts.ts";
import { Film } from "../../film/film.ts";
import { Recorder } from "../../film/recorder.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { type Branch, withOtherReplication } from "../branch.ts";
import { align } from "./align.ts";
import { costsOf } from "./costs.ts";
import { describeDifference, figuresOf } from "./difference.ts";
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
  const [a, b] = [branchOf(one), branchOf(other)];
  const { zeroUs, zeroName, recoveries } = align([a, b]);
  return {
    zeroUs,
    zeroName,
    difference: describeDifference([a.film, b.film], recoveries),
    figures: [figuresOf(a.film, recoveries[0]), figuresOf(b.film, recoveries[1])],
  };
}

describe("two runs side by side", () => {
  test("given two courses of a run, then their common past stays in the same place", () => {
    const { zeroUs, difference, figures } = compare(cutLeader, cutFollower);
    expect(zeroUs).toEqual([2_000_000, 2_000_000]);
    expect(difference).toMatch(/^In A, clients wait 0\.\d\d s longer for answers\.$/);
    expect(figures).toMatchObject([
      { verdict: "✓ Valid", leader: expect.stringMatching(/^after 0\.\d\d s$/) },
      { verdict: "✓ Valid", leader: "kept" },
    ]);
  });

  test("given another seed, then both first faults are in the same place", () => {
    const { zeroUs, zeroName } = compare(cutLeader, { ...cutFollower, seed: 7 });
    expect([zeroUs, zeroName]).toEqual([[3_000_000, 2_000_000], "first fault"]);
  });

  test("given a branch and the quiet future from which it departed, then only the branch has a fault", () => {
    const { zeroUs, difference, figures } = compare(quiet, cutLeader);
    expect(zeroUs).toEqual([3_000_000, 3_000_000]);
    expect(difference).toMatch(/^Only B has a fault: its clients wait 0\.\d\d s for answers\.$/);
    expect(figures[0]?.leader).toBe("no fault");
  });

  test("given no fault, then both begin in the same place", () => {
    expect(compare(quiet, { ...quiet, seed: 7 })).toMatchObject({
      zeroUs: [0, 0],
      zeroName: "start",
      difference: "Neither run has a fault.",
    });
  });
});

test("given a run with push, then the same seed with pull has its own title and costs", () => {
  const pulled = withOtherReplication(cutLeader);
  expect(titlesOf([cutLeader, pulled])).toEqual(["Push: the leader sends entries", "Pull: followers fetch entries"]);
  const [push, pull] = [cutLeader, pulled].map((run) => costsOf(branchOf(run).film, 6_000_000));
  expect(pull).toEqual({
    latency: expect.stringMatching(/^\d\.\d ms$/),
    messages: expect.stringMatching(/^\d+ a second$/),
  });
  expect(pull).not.toEqual(push);
});

test("titles name what distinguishes two runs", () => {
  expect(titlesOf([cutLeader, quiet])).toEqual(["Cut pi-3 at 3.00 s", "Without that"]);
  expect(titlesOf([cutLeader, cutFollower])).toEqual(["Cut pi-3 at 3.00 s", "Cut pi-1 at 2.00 s"]);
  expect(titlesOf([{ ...quiet, mutant: "votes-twice-in-a-term" }, quiet])).toEqual([
    "Broken rule: votes-twice-in-a-term",
    "All rules followed",
  ]);
  const stored = { ...quiet, name: "2026-03-04T05-06-07-cuts" };
  expect(titlesOf([{ ...stored, recordedOn: "rack" }, quiet])).toEqual(["On the rack", "Simulated"]);
  expect(titlesOf([stored, { ...stored, name: "2026-03-11T05-06-07-cuts" }])).toEqual([
    "2026-03-04 05:06",
    "2026-03-11 05:06",
  ]);
});

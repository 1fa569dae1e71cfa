import { describe, expect, it } from "vitest";
import type { Json } from "../../device/json.ts";
import { simpleConfiguration } from "../../device/raft/index.ts";
import { parseBench } from "../../hardware/bench.ts";
import type { BoardRecord } from "../base/bench.ts";
import { concludeFromEvents } from "../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { runInRealTime } from "./run.ts";
import { createStandIn } from "./stand-in-bench.fixture.ts";

const bench = parseBench("boards: 3", "bench.yaml");
const experiment = parseExperiment(
  "duration: 1s\nfaults: [{ fault: cut, target: a follower, at: 200ms, for: 200ms }]\nexpect: [leader within 500ms of fault]",
  "short.yaml",
);

/** Runs the experiment on boards of which pi-2 recorded these happenings an hour before. */
async function runAfter(happenings: readonly Json[], isOverwritten = false) {
  const { bench: standIn, time, passUntilSettled } = createStandIn(experiment, bench);
  const old = happenings.map((happening, at): BoardRecord => {
    const wallUs = time.wallUs() - 3_600_000_000 + at;
    return { board: "pi-2", record: { boot: 0, number: at + 1, wallUs, monotonicUs: at, happening } };
  });
  let zeroWallUs = 0;
  const openJournal = () => {
    zeroWallUs = time.wallUs();
    return null;
  };
  const flightRecords = async () => [
    ...old,
    ...(await standIn.flightRecords()).filter(({ record }) => !isOverwritten || record.wallUs > zeroWallUs),
  ];
  const settings = { seed: 1, time, isInterrupted: () => false, openJournal };
  const { run, events } = await passUntilSettled(runInRealTime(experiment, { ...standIn, flightRecords }, settings));
  const { judgement, chronicle } = concludeFromEvents(experiment, bench, run, events);
  return {
    verdict: judgement.verdict,
    faults: chronicle.faults.map(({ fault }) => fault.kind),
    elections: run.elections,
    statesAtStart: [...chronicle.lanes.values()].map(([first]) => first?.state).toSorted(),
  };
}

const untouched = {
  verdict: "valid",
  faults: ["cut"],
  elections: 1,
  statesAtStart: ["follower", "follower", "leader"],
};
const carrier = (up: boolean): Json => ({ kind: "carrier", interface: "eth0", up, withinUs: 50_000 });
const replica = (event: object): Json => JSON.parse(JSON.stringify({ kind: "replica", event }));
const otherMembers = replica({ type: "configuration", index: 1, configuration: simpleConfiguration(["pi-8", "pi-9"]) });

describe("a run on boards that have run before", () => {
  it.each([
    ["a cable that was out", [carrier(false), carrier(true)]],
    ["a lost link whose return was not recorded", [carrier(false)]],
    ["a broken invariant", [replica({ type: "stopped", invariant: "the log has no gap", reason: "a gap" })]],
    ["a leader of a higher term", [replica({ type: "role", role: "leader", term: 70, reason: "elected" })]],
    ["other members", [otherMembers]],
  ])("given %s an hour before, then the run shows none of it", async (_, happenings) => {
    expect(await runAfter(happenings)).toEqual(untouched);
  });

  it("given recorders that have overwritten the boards' starts and the election, then the run knows their roles", async () => {
    expect(await runAfter([], true)).toEqual(untouched);
  });
});

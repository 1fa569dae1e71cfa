import { describe, expect, it } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { counted } from "../../../check/epochs.fixture.ts";
import { historyOf } from "../../../check/history/operations.ts";
import { parseExperiment } from "../../experiment.ts";
import { checkerOf } from "../check-history.ts";
import type { ActiveFault, AnalysedRun } from "../findings.ts";
import { services } from "../services.ts";
import { analyse } from "./analyse.ts";

const bench = parseBench("boards: 5", "bench.yaml");
/** pi-1 loses two increments, at 20.2 s and 20.3 s. */
const twoLost = "a1=0 a1+1 a1+2 a1+3 b2=1 b2+2";

function fault(kind: string, targets: readonly string[], fromS = 20, toS = 24): ActiveFault {
  return { fault: { kind }, targets, fromUs: fromS * 1_000_000, toUs: toS * 1_000_000 };
}

/** The promise in a run in which pi-5 leads Raft and, by default, the cable of pi-1 is cut. */
function judged(settings: string, script: string, other: Partial<AnalysedRun> = {}, expects = "bounded-loss") {
  const text = `duration: 30s\nworkload: { kind: cache }\nprotocols: { redis: { ${settings} } }\nexpect: [${expects}]`;
  const planned = { experiment: parseExperiment(text, "a.yaml"), bench: other.bench ?? bench };
  const history = historyOf(counted(script, 20_000_000));
  const times = { fromUs: 0, scheduleEndUs: 30_000_000, endUs: 30_000_000 };
  const run = { ...planned, ...times, workload: planned.experiment.workload, history, isSimulated: true };
  const around = { faults: [fault("cut", ["pi-1"])], leaders: [{ board: "pi-5", fromUs: 0, toUs: times.endUs }] };
  const check = checkerOf(services, planned)(history);
  return analyse([], { ...run, ...around, check, ...other }).promises["bounded-loss"];
}

describe("best effort", () => {
  const mode = "mode: best-effort";

  it("names the number, the board, the time and the cause of a loss", () => {
    expect(judged(`${mode}, lagMax: 2`, twoLost)).toEqual({
      outcome: "kept",
      detail:
        "2 acknowledged increments are gone: pi-1 answered them from 20.20 s to 20.30 s, after its cable was cut. " +
        "Best effort allows that, up to 2 each time.",
    });
  });

  it("limits the loss of each leader, not their sum", () => {
    expect(judged(`${mode}, lagMax: 1`, twoLost)).toMatchObject({
      outcome: "broken",
      detail: expect.stringMatching(/lagMax allows 1/),
    });
    const faults = [fault("cut", ["pi-1", "pi-2"])];
    expect(judged(`${mode}, lagMax: 1`, "a1=0 a1+1 b2=0 b2+1 c3=0", { faults })?.outcome).toBe("kept");
    expect(judged(`${mode}, lagMax: none`, twoLost)?.outcome).toBe("kept");
  });

  it.each([
    ["a cut of Raft's leader", [fault("cut", ["pi-5"])], "kept"],
    ["a lost broker", [fault("broker-down", ["broker"])], "kept"],
    ["faults of a majority", [fault("pause", ["pi-2", "pi-3"]), fault("disk-stall", ["pi-4"])], "kept"],
    ["a pause that has just ended", [fault("pause", ["pi-1"], 17, 20)], "kept"],
    ["a cut of a follower", [fault("cut", ["pi-3"])], "undecided"],
    ["a jump of the leader's clock", [fault("clock-jump", ["pi-1"], 20, 20)], "broken"],
    ["a leader's clock that drifts", [fault("clock-drift", ["pi-1"])], "kept"],
    ["a cut long before", [fault("cut", ["pi-1"], 2, 6)], "broken"],
    ["a cut after the change of the leader", [fault("cut", ["pi-1"], 21, 24)], "broken"],
    ["no fault", [], "broken"],
  ])("judges a loss that happens with %s", (_, faults, outcome) => {
    expect(judged(mode, twoLost, { faults })?.outcome).toBe(outcome);
  });

  it("names the fault during which the answers began, not an earlier or a later one", () => {
    const faults = [fault("pause", ["pi-1"], 18, 19), fault("cut", ["pi-1"]), fault("crash", ["pi-1"], 20.35)];
    expect(judged(mode, twoLost, { faults })?.detail).toContain("after its cable was cut");
  });

  it("on a real bench, does not decide on a loss without a fault, unless it is too large", () => {
    const real = { faults: [], isSimulated: false };
    expect(judged(mode, twoLost, real)).toMatchObject({
      outcome: "undecided",
      detail: expect.stringMatching(/busy machine/),
    });
    expect(judged(`${mode}, lagMax: 1`, twoLost, real)?.outcome).toBe("broken");
  });

  it.each(["bounded-loss", "linearizable"])("excuses no other wrong answer if %s is expected", (expects) => {
    expect(judged(mode, twoLost, {}, expects)?.outcome).toBe("kept");
    expect(judged(mode, "a1=0 a1+1! b2=0", {}, expects)).toMatchObject({
      outcome: "broken",
      detail: expect.stringMatching(/durable/),
    });
    expect(judged(mode, "a1=0 a( b2=1 a2)2", {}, expects)?.outcome).toBe("broken");
  });

  it("decides nothing without an answer, or without a leader's first value", () => {
    expect(judged(mode, "a?")?.outcome).toBe("undecided");
    expect(judged(mode, "a1=0 a1+1 b2+1")?.outcome).toBe("undecided");
  });

  it("takes the mode from the bench, unless the experiment has one", () => {
    const other = { bench: parseBench(`boards: 5\nprotocols: { redis: { ${mode} } }`, "bench.yaml") };
    expect(judged("", twoLost, other)?.outcome).toBe("kept");
    expect(judged("mode: majority", twoLost, other)?.outcome).toBe("broken");
  });
});

describe("majority", () => {
  it("allows no loss, and no old value from a deposed leader", () => {
    expect(judged("", "a1=0 a1+1 a? b2=2 b2+3")?.outcome).toBe("kept");
    expect(judged("", twoLost)).toMatchObject({
      outcome: "broken",
      detail: expect.stringMatching(/^2 acknowledged .* allows no loss/),
    });
    expect(judged("", "a1=0 a1+1 b2=1 b2+2 a1=1")?.outcome).toBe("broken");
  });
});

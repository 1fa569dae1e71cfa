import { describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import type { HistoryEvent } from "../../check/index.ts";
import { checkHistory, historyOf } from "../../check/index.ts";
import type { Expectation } from "../file/expectations.ts";
import { parsePromise } from "../file/promises.ts";
import { Availability } from "./availability.ts";
import type { Chronicle, LeaderSpan, NotedMoment } from "./chronicle.ts";
import { type Evidence, judgeRun } from "./judge.ts";
import { MachineStalls } from "./machine-stalls.ts";

const bench = parseBench("boards: 3", "three.yaml");
const endUs = 10_000_000;
const ms = 1_000;

/** Writes of a millisecond each, begun at these times. */
function writesAt(...timesMs: readonly number[]): readonly HistoryEvent[] {
  return timesMs.flatMap((time) => [
    { process: "c1", type: "invoke", op: "write", key: "x", value: time, atUs: time * ms } as const,
    { process: "c1", type: "ok", op: "write", key: "x", value: time, atUs: (time + 1) * ms } as const,
  ]);
}

/** c1 writes 1 and then 2; c2 reads 1 after that. */
const staleRead: readonly HistoryEvent[] = [
  ...writesAt(1, 3),
  { process: "c2", type: "invoke", op: "read", key: "x", atUs: 9 * ms },
  { process: "c2", type: "ok", op: "read", key: "x", result: 1, atUs: 10 * ms },
];

type Given = {
  readonly expect?: readonly string[];
  readonly history?: readonly HistoryEvent[];
  readonly moments?: readonly NotedMoment[];
  readonly leaderSpans?: readonly LeaderSpan[];
  /** When a person pulled two of three cables, and when they were plugged in again. */
  readonly pulledUs?: readonly [number, number];
  /** When a button of the panel cut one cable. */
  readonly pressedUs?: number;
  readonly failure?: Chronicle["failure"];
} & Partial<Pick<Evidence, "violation" | "liveness" | "interrupted">>;

function judged({
  expect: written = [],
  history = writesAt(1),
  moments = [],
  leaderSpans = [],
  pulledUs,
  pressedUs,
  failure = null,
  ...rest
}: Given) {
  const [fromUs = 0, toUs = 0] = pulledUs ?? [];
  const lane = { fromUs, toUs, state: "follower", term: 1, isCutOff: true } as const;
  const away = pulledUs === undefined ? [] : [lane];
  const chronicle: Chronicle = {
    bench,
    endUs,
    waits: [],
    refusals: [],
    outages: [],
    failure,
    lanes: new Map([
      ["pi-1", away],
      ["pi-2", away],
      ["pi-3", []],
    ]),
    faults: [
      ...(pulledUs === undefined ? [] : [{ fault: { kind: "hand" }, targets: ["pi-2"], fromUs, toUs } as const]),
      ...(pressedUs === undefined
        ? []
        : [{ fault: { kind: "hand", byPanel: true }, targets: ["pi-1"], fromUs: pressedUs, toUs: endUs } as const]),
    ],
    moments,
    leaderSpans,
    catchUps: [],
    boardEvents: [],
    fromUs: 0,
    serviceEvents: new Map(),
    seenCuts: [],
    carriers: [],
  };
  const availability = new Availability(historyOf(history).operations, endUs);
  const usual = {
    violation: null,
    liveness: null,
    deaths: [],
    missed: [],
    machine: new MachineStalls({ beganAtUs: 0 }),
    interrupted: false,
  };
  return judgeRun({
    ...usual,
    ...rest,
    expect: written.map(expectation),
    chronicle,
    availability,
    services: [],
    history: checkHistory(history),
  });
}

function expectation(written: string): Expectation {
  return written.startsWith("fails: ")
    ? { promise: parsePromise(written.slice("fails: ".length)), outcome: "broken" }
    : { promise: parsePromise(written), outcome: "kept" };
}

function verdictOn(given: Given): string {
  return judged(given).verdict;
}

const faultAt = (atMs: number): NotedMoment => ({ kind: "fault", atUs: atMs * ms });
const healAt = (atMs: number): NotedMoment => ({ kind: "heal", atUs: atMs * ms });
const violation = { invariant: "election safety", board: "pi-1", atUs: 5 * ms, detail: "term 2 already has a leader" };
const liveness = { demand: "every client is served", withinUs: 1, detail: "c1 got no answer" };

describe("promises of safety", () => {
  it("given a linearizable history, then they are kept", () => {
    expect(verdictOn({ expect: ["linearizable", "exactly-once"] })).toBe("valid");
    expect(verdictOn({ expect: ["fails: linearizable"] })).toBe("invalid");
  });

  it("given a stale read, then linearizable is broken, which is invalid unless expected", () => {
    expect(verdictOn({ expect: ["linearizable"], history: staleRead })).toBe("invalid");
    expect(verdictOn({ expect: ["fails: linearizable"], history: staleRead })).toBe("valid");
  });

  it("given a history that does not decide exactly-once, then the verdict is unknown", () => {
    expect(verdictOn({ expect: ["exactly-once"], history: staleRead })).toBe("unknown");
  });

  it("given a broken invariant, then the run is invalid even without expectations", () => {
    const { verdict, findings } = judged({ violation });
    expect(verdict).toBe("invalid");
    expect(findings).toEqual([{ by: "election safety", detail: "pi-1: term 2 already has a leader", atUs: 5 * ms }]);
  });

  it("given a broken invariant without a wrong answer, then an expected failure of safety did not happen", () => {
    const { verdict, expectations, findings } = judged({ expect: ["fails: linearizable"], violation });
    expect({ verdict, findings }).toEqual({ verdict: "invalid", findings: [] });
    expect(expectations[0]).toMatchObject({ outcome: "kept", met: false });
    expect(expectations[0]?.detail).toContain(
      'pi-1 broke the invariant "a term has at most one leader". No client noticed. Try other seeds',
    );
  });

  it("given a broken invariant and a stale read, then the invariant explains the expected failure", () => {
    const { verdict, expectations, findings } = judged({
      expect: ["fails: linearizable"],
      history: staleRead,
      violation,
    });
    expect({ verdict, findings }).toEqual({ verdict: "valid", findings: [] });
    expect(expectations[0]?.detail).toContain('At 0.01 s pi-1 broke the invariant "a term has at most one leader".');
  });

  it("given a broken invariant before any answer, then the promises of safety are undecided", () => {
    const { verdict, expectations } = judged({ expect: ["linearizable", "exactly-once"], history: [], violation });
    expect(verdict).toBe("invalid");
    expect(expectations.map(({ outcome }) => outcome)).toEqual(["undecided", "undecided"]);
    expect(expectations[0]?.detail).toBe("Not decided: no client was answered.");
  });

  it("given a broken invariant where only availability is expected to fail, then the run is invalid", () => {
    const moments = [faultAt(1_000)];
    expect(verdictOn({ expect: ["fails: available within 1s of fault"], moments, violation })).toBe("invalid");
  });
});

describe("available", () => {
  const promise = "available within 100ms of fault";

  it("given an operation that begins and succeeds in time after each fault, then it is kept", () => {
    const { verdict, expectations } = judged({
      expect: [promise],
      history: writesAt(1_020, 2_050),
      moments: [faultAt(1_000), faultAt(2_000)],
    });
    expect(verdict).toBe("valid");
    expect(expectations[0]?.detail).toBe("At most 0.05 s after each of 2 faults.");
  });

  it("given no success in time after one of the faults, then it is broken, and the detail names the fault", () => {
    const { verdict, expectations } = judged({
      expect: [promise],
      history: writesAt(1_020, 2_150),
      moments: [faultAt(1_000), faultAt(2_000)],
    });
    expect(verdict).toBe("invalid");
    expect(expectations[0]).toMatchObject({ outcome: "broken", detail: expect.stringContaining("fault at 2.00 s") });
  });

  it("given an answer to an earlier request, then it counts after a heal, but not after a fault", () => {
    const history: readonly HistoryEvent[] = [
      { process: "c1", type: "invoke", op: "read", key: "x", atUs: 990 * ms },
      { process: "c1", type: "ok", op: "read", key: "x", result: null, atUs: 1_010 * ms },
    ];
    expect(verdictOn({ expect: ["available within 100ms of heal"], history, moments: [healAt(1_000)] })).toBe("valid");
    expect(verdictOn({ expect: [promise], history, moments: [faultAt(1_000)] })).toBe("invalid");
  });

  it("given a person who pulled the cables of a majority without being asked, then the promise is undecided", () => {
    const given = { expect: ["available within 1s of fault"], history: writesAt(1, 5_000), moments: [faultAt(1_000)] };
    expect(verdictOn(given)).toBe("invalid");
    expect(verdictOn({ ...given, pulledUs: [1_500_000, 4_000_000] })).toBe("unknown");
    expect(verdictOn({ ...given, pulledUs: [3_000_000, 4_000_000] })).toBe("invalid");
  });

  it("given a button of the panel, then only a press between the fault and its deadline excuses a late answer", () => {
    const given = { expect: ["available within 1s of fault"], history: writesAt(1, 5_000), moments: [faultAt(1_000)] };
    const verdicts = [500, 1_500, 2_500].map((atMs) => verdictOn({ ...given, pressedUs: atMs * ms }));
    expect(verdicts).toEqual(["invalid", "unknown", "invalid"]);
  });

  it("given a cable that a person pulled, then the deadline counts from when that was observed", () => {
    const pulled: NotedMoment = { kind: "fault", atUs: 1_000_000, observedUs: 2_200_000 };
    const judgement = judged({ expect: ["available within 1s of fault"], history: writesAt(3_000), moments: [pulled] });
    expect(judgement.expectations).toMatchObject([{ outcome: "kept", detail: expect.stringContaining("2.00 s") }]);
  });

  it("given a run that ends before the deadline, then it is undecided", () => {
    const moments = [{ kind: "fault", atUs: endUs - 50 * ms }] as const;
    expect(verdictOn({ expect: [promise], moments })).toBe("unknown");
  });

  it("given no fault at all, then it is kept and cannot fail", () => {
    expect(verdictOn({ expect: [promise] })).toBe("valid");
    expect(verdictOn({ expect: [`fails: ${promise}`] })).toBe("invalid");
  });

  it("given a cluster that does not recover, then the run is invalid unless availability is expected to fail", () => {
    expect(verdictOn({ liveness })).toBe("invalid");
    expect(verdictOn({ expect: ["available within 1s of heal"], moments: [healAt(1)], liveness })).toBe("invalid");
    expect(verdictOn({ expect: ["fails: available within 1s of heal"], liveness })).toBe("valid");
  });
});

describe("leader", () => {
  const promise = "leader within 1s of fault";
  const moments = [faultAt(2_000)];
  const span = (fromMs: number, toMs: number): LeaderSpan => ({
    board: "pi-1",
    term: 1,
    fromUs: fromMs * ms,
    toUs: toMs * ms,
  });

  it("given a majority that keeps its leader, then it is kept", () => {
    expect(verdictOn({ expect: [promise], moments, leaderSpans: [span(300, 9_000)] })).toBe("valid");
  });

  it("given a leader lost after a second fault, then the second fault's deadline applies", () => {
    const two = [faultAt(2_000), faultAt(2_500)];
    expect(verdictOn({ expect: [promise], moments: two, leaderSpans: [span(300, 2_500), span(3_400, 9_000)] })).toBe(
      "valid",
    );
    expect(verdictOn({ expect: [promise], moments: two, leaderSpans: [span(300, 2_400), span(3_400, 9_000)] })).toBe(
      "invalid",
    );
    expect(verdictOn({ expect: [promise], moments: two, leaderSpans: [span(300, 2_500), span(3_600, 9_000)] })).toBe(
      "invalid",
    );
  });

  it("given a majority that loses its leader, then the next one must be elected in time", () => {
    expect(verdictOn({ expect: [promise], moments, leaderSpans: [span(300, 2_000), span(2_900, 9_000)] })).toBe(
      "valid",
    );
    expect(verdictOn({ expect: [promise], moments, leaderSpans: [span(300, 2_000), span(3_100, 9_000)] })).toBe(
      "invalid",
    );
    expect(verdictOn({ expect: [promise], moments, leaderSpans: [span(300, 2_000)] })).toBe("invalid");
  });
});

describe("an interrupted run", () => {
  it("given no failure so far, then the verdict is unknown", () => {
    expect(verdictOn({ expect: ["linearizable"], interrupted: true })).toBe("unknown");
  });

  it("given an expected failure that has not happened yet, then the verdict is unknown", () => {
    for (const promise of ["linearizable", "available within 1s of fault"]) {
      expect(verdictOn({ expect: [`fails: ${promise}`], interrupted: true })).toBe("unknown");
    }
  });

  it("given a failure already, then it is invalid", () => {
    expect(verdictOn({ expect: ["linearizable"], history: staleRead, interrupted: true })).toBe("invalid");
  });
});

describe("a device that failed", () => {
  const failure = { atUs: 20 * ms, kind: "failed", device: "relays", commandedUs: 0, detail: "No answer." } as const;

  it("makes a run unknown, but a wrong answer stays invalid", () => {
    expect(judged({ expect: ["linearizable"], failure }).verdict).toBe("unknown");
    expect(judged({ expect: ["linearizable"], failure, history: staleRead }).verdict).toBe("invalid");
  });
});

import { describe, expect, it } from "vitest";
import { type Bench, parseBench } from "../../hardware/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { concludeFromEvents } from "../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { caveats } from "../experiment/report/caveats.ts";
import { coordination } from "../experiment/services/coordination/service.ts";
import { type CoordinationEvent, stateAfter } from "../experiment/services/coordination/state.ts";
import { type RealOutcome, runInRealTime } from "./run.ts";
import type { RealTimeSettings } from "./run-settings.ts";
import { createStandIn, type StandIn } from "./stand-in-bench.fixture.ts";

const threeBoards = parseBench("boards: 3", "bench.yaml");

type Around = Partial<Pick<RealTimeSettings, "isInterrupted" | "onEvent" | "watchStalls">> & {
  readonly bench?: Bench;
  readonly reject?: (action: BenchAction) => void;
  readonly before?: (standIn: StandIn) => void;
};

async function run(text: string, around: Around = {}) {
  const experiment = parseExperiment(text, "tried.yaml");
  const bench = around.bench ?? threeBoards;
  const standIn = createStandIn(experiment, bench, around.reject);
  around.before?.(standIn);
  const outcome = await standIn.passUntilSettled(
    runInRealTime(experiment, standIn.bench, {
      seed: 1,
      time: standIn.time,
      isInterrupted: () => around.isInterrupted?.() ?? false,
      watchStalls: around.watchStalls,
      ...(around.onEvent === undefined ? {} : { onEvent: around.onEvent }),
    }),
  );
  return { ...outcome, standIn, concluded: conclude(outcome) };

  function conclude({ run: result, events }: RealOutcome) {
    return concludeFromEvents(experiment, bench, result, events);
  }
}

const cutLeader = `
duration: 4s
faults:
  - { fault: cut, target: leader, at: 1s, for: 2s }
expect: [linearizable, exactly-once, leader within 2s of fault, available within 2s of fault, available within 2s of heal]
`;

describe("an experiment in real time", () => {
  it("given clients that share a lock, when the holder is paused, then the next one gets the lock, and the late write fails", async () => {
    const { concluded } = await run(`
duration: 11s
workload: { kind: lock, clients: 3, session: 1s }
faults: [{ fault: pause, target: holder, at: 3s, for: 4s }]
`);
    expect(concluded.judgement.expectations.filter(({ met }) => met !== true)).toEqual([]);
    const events = concluded.chronicle.serviceEvents.get(coordination) as readonly CoordinationEvent[];
    const changes = events.flatMap((event) => (event.kind === "lock" ? [event.change.type] : []));
    expect(changes).toEqual(expect.arrayContaining(["sleeps", "loses", "refused"]));
    const { nodes, sessions, fired, lost } = stateAfter(events);
    expect([...nodes.keys()]).toEqual(expect.arrayContaining(["/locks", "/locks/till"]));
    expect([...sessions.values()].map(({ end }) => end?.type)).toContain("expired");
    expect(fired.filter(({ firedUs }) => firedUs !== null).length).toBeGreaterThan(2);
    expect(lost).toBeNull();
  });

  it("given a cut leader, then the run is valid, and the three times of the cut are in order", async () => {
    const { run: result, concluded } = await run(cutLeader);
    expect(concluded.judgement.expectations.filter(({ met }) => met !== true)).toEqual([]);
    expect(concluded.judgement.verdict).toBe("valid");
    expect(result).toMatchObject({ kind: "local", interrupted: false, liveness: null, faults: { cut: 1 } });
    expect(result.elections).toBeGreaterThanOrEqual(2);
    const [cut, ...others] = concluded.cuts;
    expect(others).toEqual([]);
    expect(cut?.commandedUs).toBeGreaterThanOrEqual(1_000_000);
    expect(cut?.seenUs).toBeGreaterThan(cut?.commandedUs ?? Number.POSITIVE_INFINITY);
    expect(cut?.ledAgainUs).toBeGreaterThan(cut?.seenUs ?? Number.POSITIVE_INFINITY);
  });

  it("given a cut that is due before a client has the lock, then it waits, and lasts as long as planned", async () => {
    const { concluded } = await run(`
duration: 2s
workload: { kind: lock }
faults: [{ fault: cut, target: holder, at: 0s, for: 1s }]
`);
    const { targetWaits, faults } = concluded.chronicle;
    expect(targetWaits).toMatchObject([{ lacked: "role", happens: true }]);
    expect(faults.map(({ fromUs, toUs }) => Math.round((toUs - fromUs) / 100_000))).toEqual([10]);
    expect(concluded.judgement.verdict).toBe("valid");
  });

  it("given a cable that bypasses its cutter, then the verdict is unknown", async () => {
    const { concluded } = await run(cutLeader.replace("for: 2s", "for: 2900ms"), {
      before: ({ bench }) => Object.assign(bench, { carryOut: async () => null }),
    });
    expect(concluded.judgement.verdict).toBe("unknown");
    expect(concluded.judgement.expectations.at(-1)?.detail).toMatch(/^No board noticed the cut of the cable pi-\d\.$/);
  });

  it("given a deadline that is missed while this machine stalls, then it is undecided", async () => {
    const hurried = cutLeader.replace("leader within 2s", "leader within 10ms");
    const verdictWith = async (fromUs) => {
      const watchStalls = () => [{ fromUs, toUs: fromUs + 500_000, lostUs: 500_000 }];
      const { concluded } = await run(hurried, { watchStalls });
      expect(caveats(concluded).join()).toContain("This machine stalled or was overloaded for 0.50 s.");
      return concluded.judgement.verdict;
    };
    expect([await verdictWith(900_000), await verdictWith(2_000_000)]).toEqual(["unknown", "invalid"]);
  });

  it("given a stall that outlasts a fault, then the fault still lasts as long as planned", async () => {
    const { concluded } = await run(cutLeader, {
      before({ time }) {
        const { sleep } = time;
        const isInStall = (atUs) => atUs > 800_000 && atUs < 5_000_000;
        time.sleep = (us) => sleep(isInStall(time.nowUs() + us) ? 5_000_000 - time.nowUs() : us);
      },
    });
    const [{ fromUs, toUs }] = concluded.chronicle.faults;
    expect(toUs - fromUs).toBeGreaterThan(1_900_000);
  });

  it("given a new bench, then the run begins once there is a leader", async () => {
    const { concluded, events } = await run("duration: 1s\n");
    expect(concluded.chronicle.leaderSpans[0]?.fromUs).toBe(0);
    expect(events.every(({ atUs }) => atUs >= 0 && atUs <= concluded.run.durationUs)).toBe(true);
    expect(events.map(({ atUs }) => atUs)).toEqual(events.map(({ atUs }) => atUs).toSorted((a, b) => a - b));
  });

  it("records a history in order, in which a process has one open operation at a time", async () => {
    const { run: result } = await run(
      "duration: 3s\nworkload: { timeout: 300ms, mix: { write: 1 } }\nfaults:\n  - { fault: power-cut, target: majority, at: 1s, for: 1s }\n",
    );
    const open = new Map<string, boolean>();
    const ended = new Set<string>();
    for (const { process, type } of result.history) {
      expect(ended.has(process)).toBe(false);
      expect(open.get(process) ?? false).toBe(type !== "invoke");
      open.set(process, type === "invoke");
      if (type === "info") ended.add(process);
    }
    expect(ended.size).toBeGreaterThan(0);
    expect([...open.keys()]).toContain("c1.2");
    expect(result.history.map(({ atUs }) => atUs)).toEqual(
      result.history.map(({ atUs }) => atUs).toSorted((one, other) => one - other),
    );
  });

  it("given the same seed, then clients begin with the same operations", async () => {
    const operations = async () =>
      (await run("duration: 1s\n")).run.history.flatMap(({ type, op, key }) => (type === "invoke" ? [[op, key]] : []));
    expect(await operations()).toEqual(await operations());
  });

  it("reports the steps as they happen", async () => {
    const events: string[] = [];
    await run(cutLeader, {
      onEvent: (event) => events.push(event.kind === "step" ? `${event.step} ${event.fault.kind}` : event.kind),
    });
    expect(events).toEqual(["begin cut", "end cut"]);
  });

  it("given Ctrl-C, then all faults end, and the verdict is unknown", async () => {
    let asked = 0;
    const { run: result, concluded, standIn } = await run(cutLeader, { isInterrupted: () => ++asked > 120 });
    expect(result.interrupted).toBe(true);
    expect(result.faults).toEqual({ cut: 1 });
    expect(result.durationUs).toBeLessThan(4_000_000);
    expect(concluded.judgement.verdict).toBe("unknown");
    expect(standIn.world.boards.every(({ state }) => state === "running")).toBe(true);
  });

  it("given Ctrl-C before there is a leader, then it ends immediately", async () => {
    const { run: result } = await run(cutLeader, { isInterrupted: () => true });
    expect(result).toMatchObject({ interrupted: true, history: [] });
  });

  it("given boards that elect no leader, then the error says so, and where to look", async () => {
    const powerOff = ({ world }: StandIn) => {
      for (const { name } of world.boards.slice(1)) world.powerCut(name);
    };
    await expect(run("duration: 1s\n", { before: powerOff })).rejects.toThrow(
      /^The boards of the local bench did not elect a leader .* within 60 s: pi-1 .*; pi-2 does not answer; .*adrift up/,
    );
  });

  it("given a bench that fails to carry out a step, then the run fails with the reason", async () => {
    const reject = ({ kind }: BenchAction) => {
      if (kind === "cut") throw new Error("the cable is stuck");
    };
    const { failure, run: ended } = await run(cutLeader, { reject });
    expect(failure?.message).toMatch(/failed to carry out .* \(cut cable pi-\d\): .*the cable is stuck/);
    expect(ended).toMatchObject({ interrupted: true, liveness: null });
  });

  describe("given cables that a person pulls", () => {
    /** The person takes `us` for each request, and fails if `lateFor` is longer. */
    const takes =
      (us: number, lateFor = us) =>
      (standIn: StandIn) => {
        const { carryOut } = standIn.bench;
        Object.assign(standIn.bench, {
          pulledByHand: ["pi-1", "pi-2", "pi-3"],
          carryOut: async (action: BenchAction) => {
            if (action.kind === "cut") await standIn.time.sleep(us);
            if (action.kind === "cut" && lateFor > us) throw new Error("It was not pulled.");
            return carryOut(action);
          },
        });
      };
    const faults = `
duration: 6s
faults:
  - { fault: cut, target: leader, at: 1s, for: 2s }
  - { fault: pause, target: a follower, at: 4s, for: 1s }
expect: [linearizable, exactly-once, leader within 2s of fault, available within 2s of fault, available within 2s of heal]
`;

    it("then the schedule waits for the cut, which lasts as long as planned, and clients keep working", async () => {
      const { run: result, events, concluded } = await run(faults, { before: takes(8_000_000) });
      expect(concluded.judgement.verdict).toBe("valid");
      const steps = events.flatMap((event) =>
        event.kind === "step" ? [`${event.step} ${event.fault.kind} ${Math.round(event.atUs / 1_000_000)}`] : [],
      );
      expect(steps).toEqual(["begin cut 9", "end cut 11", "begin pause 12", "end pause 13"]);
      expect(events.filter(({ kind }) => kind === "asked")).toMatchObject([{ to: "pull" }, { to: "plugIn" }]);
      const waiting = result.history.filter(({ type, atUs }) => type === "ok" && atUs > 2_000_000 && atUs < 8_000_000);
      expect(waiting.length).toBeGreaterThan(60);
    });

    it("when the cable is not pulled, then the run ends early, and what it recorded is stored", async () => {
      const { run: result, failure } = await run(faults, { before: takes(4_000_000, 5_000_000) });
      expect(failure?.message).toBe("The run ended early, and is stored up to there: It was not pulled.");
      expect(result).toMatchObject({ interrupted: true, faults: {} });
      expect(result.history.length).toBeGreaterThan(50);
    });

    it("when Ctrl-C ends the wait, then it is not a failure", async () => {
      let isInterrupted = false;
      const { run: result, failure } = await run(faults, {
        before: (standIn) => {
          takes(4_000_000, 5_000_000)(standIn);
          void standIn.time.sleep(3_000_000).then(() => {
            isInterrupted = true;
          });
        },
        isInterrupted: () => isInterrupted,
      });
      expect(failure).toBeNull();
      expect(result.interrupted).toBe(true);
    });
  });

  it("given a board that dies by itself, then it is down afterwards, and the run is invalid, with the reason", async () => {
    const { concluded } = await run("duration: 2s\n", {
      before: ({ deaths, world }) => deaths.push({ name: "pi-2", atUs: world.nowUs + 2_000_000, reason: "it fell" }),
    });
    expect(concluded.judgement.verdict).toBe("invalid");
    expect(concluded.judgement.findings).toMatchObject([{ detail: "pi-2: it fell" }]);
    expect(concluded.chronicle.lanes.get("pi-2")?.at(-1)?.state).toBe("down");
  });

  it("given a board that never returns, then the cluster does not agree, and the run is invalid", async () => {
    const { run: result, concluded } = await run(
      "duration: 2s\nfaults:\n  - { fault: crash, target: a follower, at: 1s, for: 500ms }\n",
      {
        reject: () => undefined,
        before: ({ world }) => Object.assign(world, { start: () => undefined }),
      },
    );
    expect(result.liveness).toMatchObject({ demand: "all boards that vote come to the same log" });
    expect(concluded.judgement.verdict).toBe("invalid");
  });
});

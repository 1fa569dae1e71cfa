/**
 * The measurements, in alternating rounds for each contestant, so that other load on the machine affects all of them.
 */

import { appendTo } from "../../device/lists.ts";
import { BenchFailure } from "../base/bench.ts";
import { MemoryWatch } from "../base/child/memory.ts";
import type { Layout } from "./choices.ts";
import type { Contestant, FaultName } from "./contestant.ts";
import { type Cost, withCost } from "./cost.ts";
import { measureFailOver } from "./fail-over.ts";
import type { LoopResult } from "./load/closed-loop.ts";
import { type Metered, metered } from "./load/load-share.ts";
import { type Row, rowOf, type Sample, type Unit } from "./row.ts";

/** The measured clusters: one of Adrift for each layout, and the peer, if any. */
export type Contest = { readonly adrift: ReadonlyMap<Layout, Contestant>; readonly peer: Contestant | null };

/** The length and number of rounds, and the receiver of their results. */
export type MeasureSettings = {
  readonly seconds: number;
  readonly rounds: number;
  /**
   * How long each load runs before its first round. V8 and the JVM compile a function after some thousand calls, and each
   * load has its own hot functions: with one operation in flight, that takes about ten seconds.
   */
  readonly warmUpSeconds: number;
  /** Called with rows as soon as they are measured. */
  readonly onRows: (rows: readonly Row[]) => void;
};

/** Called with a description of each step. @throws to end the measurements early */
export type OnStep = (what: string) => void;

/** The numbers of operations in flight. */
export const inFlightLevels = [1, 64, 1_000] as const;

export const keys = 1_000;
export const valueBytes = 256;

/** The peer's wait after a fault varies little, and each measurement takes a second or more. */
export const peerFaultsMax = 5;

/** Fills the keys for reads. Then runs the heaviest load, so that a JIT compiler has seen enough calls before the first row. */
export async function prime(
  contest: Contest,
  operation: "write" | "read",
  times: number,
  { seconds, warmUpSeconds }: MeasureSettings,
  onStep: OnStep,
): Promise<void> {
  for (const contestant of contestantsOf(contest)) {
    for (let time = 1; time <= times; time += 1) {
      onStep(`first ${operation}s, ${time} of ${times}, warming up ${contestant.name}`);
      if (operation === "read" && time === 1) await runRound(contestant, "write", inFlightLevels[1], seconds);
      await runRound(contestant, operation, Math.max(...inFlightLevels), warmUpSeconds);
    }
  }
}

/** Measures throughput and latencies at each level, and the members' memory under the heaviest load. */
export async function measureThroughput(
  contest: Contest,
  operation: "write" | "read",
  settings: MeasureSettings,
  onStep: OnStep,
): Promise<void> {
  const verb = operation === "write" ? "writes" : "reads";
  for (const inFlight of inFlightLevels) {
    for (const contestant of contestantsOf(contest)) {
      onStep(`${verb}, ${inFlight} in flight, warming up ${contestant.name}`);
      await runRound(contestant, operation, inFlight, settings.warmUpSeconds);
    }
    const rounds = new Results<Round & { readonly cost: Cost | null }>();
    for (let round = 1; round <= settings.rounds; round += 1) {
      for (const contestant of contestantsOf(contest)) {
        onStep(`${verb}, ${inFlight} in flight, round ${round} of ${settings.rounds}: ${contestant.name}`);
        const run = () => runRound(contestant, operation, inFlight, settings.seconds);
        // The operations in flight at the end of a round are completed too.
        rounds.add(contestant, await withCost(contestant.local, run, ({ operations }) => operations + inFlight));
      }
    }
    const add = (what: string, unit: Unit, value: (round: Round) => number | null): void => {
      const isRate = unit === "operations a second";
      const samplesOf = (contestant: Contestant): readonly Sample[] =>
        rounds.of(contestant).map((round) => ({ ...round, value: value(round), cost: isRate ? round.cost : null }));
      settings.onRows(rowsOf(contest, { what, inFlight, unit }, samplesOf));
    };
    add(`${verb} a second`, "operations a second", ({ perSecond }) => perSecond);
    add(`${operation} latency, p50`, "milliseconds", ({ p50Us }) => inMs(p50Us));
    add(`${operation} latency, p99`, "milliseconds", ({ p99Us }) => inMs(p99Us));
    if (operation === "write" && inFlight === Math.max(...inFlightLevels))
      add("memory of a member, most", "megabytes", ({ memoryMb }) => memoryMb);
  }
}

type Round = LoopResult & Pick<Metered, "loadShare"> & { readonly perSecond: number; readonly memoryMb: number | null };

async function runRound(
  { name, load, generator = load, members }: Contestant,
  operation: "write" | "read",
  inFlight: number,
  seconds: number,
): Promise<Round> {
  const memory = new MemoryWatch(members);
  try {
    const loop = { operation, inFlight, durationMs: 1_000 * seconds, keys, valueBytes };
    const { value: result, loadShare } = await metered(generator.pid, () => generator.run(loop));
    if (result.failed > 0)
      throw new BenchFailure(`${result.failed} operations failed at ${name}, so the measurement is invalid.`);
    const bytes = memory.stop();
    const perSecond = (1_000 * result.operations) / result.durationMs;
    return { ...result, loadShare, perSecond, memoryMb: bytes === null ? null : bytes / 1_000_000 };
  } finally {
    memory.stop();
  }
}

/** Measures how long a client waits after a fault of the leader. */
export async function measureFailOvers(
  contest: Contest,
  fault: FaultName,
  times: { readonly adrift: number; readonly peer: number },
  onStep: OnStep,
): Promise<readonly Row[]> {
  const waits = new Results<Metered>();
  for (let time = 1; time <= Math.max(times.adrift, times.peer); time += 1) {
    for (const contestant of contestantsOf(contest)) {
      const timesHere = contestant === contest.peer ? times.peer : times.adrift;
      if (time > timesHere) continue;
      onStep(`failover after a ${fault}, ${time} of ${timesHere}: ${contestant.name}`);
      waits.add(contestant, await measureFailOver(contestant, fault));
    }
  }
  const what = `fail-over, leader ${fault === "kill" ? "killed" : "cut off"}`;
  return rowsOf(contest, { what, inFlight: 1, unit: "milliseconds" }, (contestant) => waits.of(contestant));
}

/** Measures the time from the start of all processes until one leads. */
export async function measureStarts(contest: Contest, times: number, onStep: OnStep): Promise<readonly Row[]> {
  const starts = new Results<number>();
  for (let time = 1; time <= times; time += 1) {
    onStep(`start, ${time} of ${times}`);
    for (const contestant of contestantsOf(contest)) starts.add(contestant, (await contestant.restart()) / 1_000);
  }
  const row = { what: "start to first votes", inFlight: null, unit: "milliseconds" } as const;
  return rowsOf(contest, row, (contestant) => starts.of(contestant));
}

/** Measures the messages between members while no client works. */
export async function measureIdle(
  contest: Contest,
  settings: MeasureSettings,
  onStep: OnStep,
): Promise<readonly Row[]> {
  const rates = new Results<number | null>();
  for (const contestant of contestantsOf(contest)) {
    onStep(`messages when idle: ${contestant.name}`);
    rates.add(contestant, (await contestant.messageRate?.(1_000 * settings.seconds)) ?? null);
  }
  const row = { what: "messages when idle", inFlight: null, unit: "operations a second" } as const;
  return rowsOf(contest, row, (contestant) => rates.of(contestant));
}

/** The results of each contestant, in the order of its rounds. */
class Results<Value> {
  readonly #values = new Map<Contestant, Value[]>();

  add(contestant: Contestant, value: Value): void {
    appendTo(this.#values, contestant, value);
  }

  of(contestant: Contestant): readonly Value[] {
    return this.#values.get(contestant) ?? [];
  }
}

function contestantsOf({ adrift, peer }: Contest): readonly Contestant[] {
  return [...adrift.values(), ...(peer === null ? [] : [peer])];
}

/** One row for each layout, all with the same figures of the peer. */
function rowsOf(
  { adrift, peer }: Contest,
  row: Pick<Row, "what" | "inFlight" | "unit">,
  valuesOf: (contestant: Contestant) => readonly Sample[],
): readonly Row[] {
  const theirs = peer === null ? [] : valuesOf(peer);
  return Array.from(adrift, ([layout, contestant]) => rowOf({ ...row, layout }, [valuesOf(contestant), theirs]));
}

function inMs(us: number | null): number | null {
  return us === null ? null : us / 1_000;
}

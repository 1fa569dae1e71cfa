/** The faults that a test run on boards may ask of its bench, so that they can be checked beforehand. */

import { type Bench, trunksOf } from "../../../hardware/bench.ts";
import type { Fault, Target } from "../../experiment/model.ts";
import { directBench } from "../../tester/boards/network.ts";
import type { NodeFaultKind } from "../../tester/plan/faults/kinds.ts";
import type { RunSettings } from "../../tester/plan/settings.ts";

/** The faults, and the bench on which they are planned. */
export type BenchFaults = { readonly bench: Bench; readonly faults: readonly { readonly fault: Fault }[] };

/** The faults of the experiment and of `--nemesis`, except those that agents carry out. */
export function faultsOfBench(settings: Omit<RunSettings, "isRealTime" | "seed">, wired: Bench): BenchFaults {
  const bench = settings.network === undefined ? wired : directBench(wired);
  const drawn = settings.hasAllFaults === true ? (["pause"] as const) : settings.faults;
  const byAgents = settings.recorded ? ["split", "power-cut", ...(settings.recorded.allFaults ? ["one-way"] : [])] : [];
  const faults = [
    ...settings.scheduled.filter(({ fault }) => !byAgents.includes(fault.kind)),
    ...drawn.flatMap((kind) => possibleFaults(kind, bench)).map((fault) => ({ fault })),
  ];
  return { bench, faults };
}

/** What `--nemesis` may ask of the bench's devices for one kind. */
function possibleFaults(kind: NodeFaultKind, bench: Bench): readonly Fault[] {
  const boards = bench.boards.map(({ name }) => name);
  const named = (...names: readonly string[]): Target => ({ kind: "named", names });
  if (kind === "partition") return [{ kind: "cut", target: named(...boards, ...trunksOf(bench)) }];
  if (kind === "crash" || kind === "pause") return [{ kind, target: named(...boards) }];
  if (kind !== "one-way") return [];
  return boards.flatMap((board) =>
    (["incoming", "outgoing"] as const).map((loses) => ({ kind, target: named(board), loses })),
  );
}

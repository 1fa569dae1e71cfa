/** Previews what the faults of an experiment would do to a bench, for every board that a target can resolve to. */

import { createRandom } from "../../../device/random.ts";
import { type Bench, reachability } from "../../../hardware/bench.ts";
import type { BenchKind } from "../../base/bench.ts";
import { listed } from "../../base/words.ts";
import { effectsOf } from "../actions.ts";
import type { Experiment, Fault, ScheduledFault, Target } from "../model.ts";
import { faultActions, type OneWayCables, type PlanAction } from "../planner/fault-actions.ts";
import { type Impossible, type PlanStep, planFault, stepOf, type Wish } from "../planner/plan.ts";
import { resolveCables } from "../resolve.ts";
import { planExperiment } from "../schedule.ts";

/** A fault of the experiment, with its times and its possible effects. */
export type RehearsedFault = {
  readonly fault: Fault;
  /** Its line in the experiment's file. */
  readonly line: number;
  readonly spans: readonly { readonly beginUs: number; readonly endUs: number | null }[];
  /** One case for each possible target. Empty for a fault that cuts nothing. */
  readonly cases: readonly RehearsedCase[];
};

/** The effect for one possible target, given as boards; `null` if the fault names its targets. */
export type RehearsedCase = {
  readonly boards: readonly string[] | null;
  readonly outcome: Possible | Impossible;
};

/** The bench as described in its file, and as this kind of bench interprets it. */
type Benches = { readonly described: Bench; readonly shown: Bench; readonly isRack: boolean };

/** `separatesBoards`: whether it breaks any connection between boards. */
type Possible = { readonly kind: "possible"; readonly steps: readonly PlanStep[]; readonly separatesBoards: boolean };

type CuttingFault = Extract<Fault, { readonly kind: "cut" | "flap" | "split" | "isolate" | "one-way" }>;

/** Previews every fault, in the order of the file. */
export function rehearse(experiment: Experiment, bench: Bench, kind: BenchKind): readonly RehearsedFault[] {
  const steps = planExperiment(experiment);
  return experiment.faults.map(({ fault, line }: ScheduledFault) => ({
    fault,
    line,
    spans: steps
      .filter(({ kind: step, occurrence }) => step === "begin" && occurrence.fault === fault)
      .map(({ occurrence: { beginUs, endUs } }) => ({ beginUs, endUs })),
    cases: casesOf(fault, bench, kind),
  }));
}

type Faults = { readonly faults: readonly Pick<ScheduledFault, "fault">[] };

/** The cables that any fault may cut, for any board that its target can resolve to. */
export function cablesToCut(faults: Faults, bench: Bench, kind: BenchKind): readonly string[] {
  return cablesCutBy(possibleSteps(faults, bench, kind));
}

/** Those of `cablesToCut` that only a person can open. */
export function cablesToPull(faults: Faults, bench: Bench, kind: BenchKind): readonly string[] {
  return cablesCutBy(possibleSteps(faults, bench, kind).filter(({ cutter }) => cutter.driver === "hand"));
}

function possibleSteps({ faults }: Faults, bench: Bench, kind: BenchKind): readonly PlanStep[] {
  const cases = faults.flatMap(({ fault }) => casesOf(fault, bench, kind));
  return cases.flatMap(({ outcome }) => (outcome.kind === "possible" ? outcome.steps : []));
}

function cablesCutBy(steps: readonly PlanStep[]): readonly string[] {
  return [...new Set(steps.flatMap(({ action }) => (action.kind === "cut" ? [action.cable] : [])))];
}

/** Previews one fault: a case for each possible target. Empty for a fault that cuts nothing. */
export function casesOf(fault: Fault, described: Bench, kind: BenchKind): readonly RehearsedCase[] {
  const shown = kind === "netns" || kind === "rack" ? described : allVirtual(described);
  const benches = { described, shown, isRack: kind === "rack" };
  if (!isCutting(fault)) return withoutPower(fault, benches);
  return meaningsOf(fault, described).map((boards) => rehearseCase(fault, boards, benches));
}

function isCutting(fault: Fault): fault is CuttingFault {
  return ["cut", "flap", "split", "isolate", "one-way"].includes(fault.kind);
}

/** Simulated, local and qemu benches treat every cutter as virtual. */
function allVirtual(bench: Bench): Bench {
  return {
    ...bench,
    boards: bench.boards.map((board) => ({ ...board, address: null })),
    cutters: [
      { name: "virtual", driver: "virtual" },
      { name: "broker", driver: "broker" },
    ],
    cables: bench.cables.map((cable) => ({ ...cable, cutter: { name: "virtual", channel: null } })),
  };
}

/** The boards that a target can resolve to: each single board for `leader` and the like, each subset for `minority`. */
function meaningsOf(fault: CuttingFault, bench: Bench): readonly (readonly string[] | null)[] {
  if (fault.kind === "split" || fault.target.kind === "named") return [null];
  const boards = bench.boards.map(({ name }) => name);
  switch (fault.target.kind) {
    case "minority":
      return subsetsOf(boards, Math.ceil(boards.length / 2) - 1);
    case "majority":
      return subsetsOf(boards, Math.floor(boards.length / 2) + 1);
    case "all":
      return [boards];
    default:
      return boards.map((board) => [board]);
  }
}

/** More subsets than this are too many to read. */
const subsetsMax = 40;

/** The first `subsetsMax` subsets of `size` boards. */
function subsetsOf(boards: readonly string[], size: number): readonly (readonly string[])[] {
  let sets: (readonly string[])[] = [[]];
  for (const [at, board] of boards.entries()) {
    const grown = sets.filter((set) => set.length < size).map((set) => [...set, board]);
    // Drop subsets that can no longer reach their size, to keep the list short.
    sets = [...sets, ...grown].filter((set) => set.length + boards.length - at - 1 >= size).slice(0, 5_000);
  }
  return sets.filter((set) => set.length === size).slice(0, subsetsMax);
}

function rehearseCase(fault: CuttingFault, boards: readonly string[] | null, benches: Benches): RehearsedCase {
  const meant = boards === null ? fault : { ...fault, target: { kind: "named", names: boards } as const };
  const actions = actionsOf(meant, benches);
  if ("kind" in actions) return { boards, outcome: actions };
  const steps = actions.map((action) => stepOf(action, benches.shown));
  return { boards, outcome: { kind: "possible", steps, separatesBoards: separatesBoards(actions, benches.described) } };
}

function separatesBoards(actions: readonly PlanAction[], bench: Bench): boolean {
  if (actions.some(({ kind }) => kind === "withhold")) return true;
  const cables = actions.flatMap((action) => (action.kind === "cut" ? [action.cable] : []));
  const before = reachability(bench);
  const after = reachability(bench, { cutCables: new Set(cables) });
  return bench.boards.some(({ name }) => after.receiversOf(name).length < before.receiversOf(name).length);
}

/** On a rack, reports boards without a power source for faults that need one. */
function withoutPower(fault: Fault, { described, isRack }: Benches): readonly RehearsedCase[] {
  if (!isRack || fault.kind !== "power-cut") return [];
  const isMeant = (name: string) => fault.target.kind !== "named" || fault.target.names.includes(name);
  const names = described.boards.filter(({ name, power }) => isMeant(name) && power === null).map(({ name }) => name);
  if (names.length === 0) return [];
  const why = [`${listed(names)} ${names.length === 1 ? "has" : "have"} no power source.`];
  const suggestions = ['Add it under each board, as in "power: poe:3".'];
  return [{ boards: null, outcome: { kind: "impossible", why, suggestions } }];
}

/** The actions for a fault: on a rack those of the planner, which may refuse; elsewhere the same as in a run. */
function actionsOf(fault: CuttingFault, { described, isRack }: Benches): readonly PlanAction[] | Impossible {
  const boards = described.boards.map(({ name }) => name);
  const view = { boards, leader: null, voters: boards };
  const surroundings = { bench: described, view, random: createRandom(0), times: 0 };
  if (isRack) {
    return planFault(
      wishOf(fault, (target) => resolveCables(target, surroundings)),
      described,
    );
  }
  return effectsOf(fault, surroundings, faultActions).effects.flatMap(({ action }): readonly PlanAction[] =>
    action.kind === "cut" ? [action] : action.kind === "withhold" ? [{ ...action, kind: "withhold" }] : [],
  );
}

function wishOf(fault: CuttingFault, cablesOf: (target: Target) => readonly string[]): Wish | OneWayCables {
  switch (fault.kind) {
    case "cut":
    case "flap":
      return { kind: "cut", cables: cablesOf(fault.target) };
    case "split":
      return { kind: "split", groups: fault.groups };
    case "isolate":
      return { kind: "isolate", boards: namesOf(fault.target) };
    case "one-way":
      return { kind: "one-way-cables", boards: namesOf(fault.target), loses: fault.loses };
    default:
      return fault satisfies never;
  }
}

function namesOf(target: Target): readonly string[] {
  return target.kind === "named" ? target.names : [];
}

/** The faults that `--nemesis` drew before format 6. `adrift replay` needs them, with each random number in its place. */

import { type Random, shuffled } from "../../../../device/random.ts";
import { trunksOf } from "../../../../hardware/graph.ts";
import type { Bench, Cable } from "../../../../hardware/model.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { type BenchAction, manners } from "../../../base/bench-action.ts";
import { isMesh } from "../../plan/faults/cast.ts";
import type { NodeFaultKind } from "../../plan/faults/kinds.ts";
import type { RunSettings } from "../../plan/settings.ts";
import type { Noise } from "../traffic.ts";
import type { Executor } from "./executor.ts";

type Drawn = readonly (readonly [action: BenchAction, undo: BenchAction])[];

/** One fault at a time, with a quiet interval after each. */
export class FormerFaults {
  /** `null` unless the active fault is noise. */
  noise: Noise | null = null;
  readonly #settings: RunSettings;
  readonly #world: NodeWorld;
  readonly #random: Random;
  readonly #executor: Executor;
  #active: Drawn = [];

  constructor(settings: RunSettings, world: NodeWorld, random: Random, executor: Executor) {
    this.#settings = settings;
    this.#world = world;
    this.#random = random;
    this.#executor = executor;
  }

  /** Schedules the first fault. None begins after `endUs`. */
  schedule(endUs: number): void {
    const { faults, faultIntervalUs } = this.#settings;
    if (faults.length === 0) return;
    const { nowUs, queue } = this.#world;
    const first = this.#random.between(0, faults.length);
    queue.at(nowUs + Math.round(faultIntervalUs / 2), () => this.#begin(endUs, first));
  }

  /** Ends the active fault, if there is one. */
  end(): void {
    for (const [, undo] of this.#active) this.#executor.carryOut(undo);
    this.#active = [];
    this.noise = null;
  }

  #begin(endUs: number, turn: number): void {
    const { bench, faults, faultIntervalUs } = this.#settings;
    const kind = faults[turn % faults.length];
    const world = this.#world;
    if (kind === undefined || world.nowUs >= endUs) return;
    if (kind === "noise") this.noise = { lost: [10, 100], repeated: [10, 100], late: [20, 100], lateUsMax: 500_000 };
    this.#active = draw(kind, bench, this.#random);
    for (const [action] of this.#active) this.#executor.carryOut(action);
    world.queue.at(world.nowUs + faultIntervalUs, () => {
      this.end();
      world.queue.at(world.nowUs + faultIntervalUs, () => this.#begin(endUs, turn + 1));
    });
  }
}

function draw(kind: NodeFaultKind, bench: Bench, random: Random): Drawn {
  const all = bench.boards.map(({ name }) => name);
  const heal = (cable: string): BenchAction => ({ kind: "heal", cable });
  switch (kind) {
    case "partition":
      return bench.cables
        .filter(drawPartition(bench, all, random))
        .map(({ name: cable }) => [{ kind: "cut", cable, direction: "both" }, heal(cable)]);
    case "one-way": {
      const [node, isSilent] = [random.pick(all), random.chance(1, 2)];
      return bench.cables.filter(endsAt([node])).map(({ name: cable, ends: [first] }) => {
        const direction = (first.node === node) === isSilent ? "fromFirstEnd" : "fromSecondEnd";
        return [{ kind: "cut", cable, direction }, heal(cable)];
      });
    }
    case "crash":
    case "pause": {
      const [stop, go] = kind === "crash" ? (["kill", "start"] as const) : (["pause", "resume"] as const);
      return drawGroup(all, random).map((board) => [
        { kind: stop, board },
        { kind: go, board },
      ]);
    }
    case "lie": {
      const lie = { kind: "setManner", board: random.pick(all), manner: random.pick(manners) } as const;
      return [[lie, { ...lie, manner: null }]];
    }
    default:
      return [];
  }
}

/** Returns whether a cable is cut. */
function drawPartition(bench: Bench, all: readonly string[], random: Random): (cable: Cable) => boolean {
  if (!isMesh(bench)) {
    const [trunks, group] = [trunksOf(bench), drawGroup(all, random)];
    return trunks.length > 0 && random.chance(1, 2) ? ({ name }) => trunks.includes(name) : endsAt(group);
  }
  if (all.length >= 5 && random.chance(1, 4)) {
    const ring = shuffled(all, random);
    return ({ ends: [one, other] }) => {
      const steps = Math.abs(ring.indexOf(one.node) - ring.indexOf(other.node));
      return Math.min(steps, all.length - steps) > Math.ceil(Math.floor(all.length / 2) / 2);
    };
  }
  const group = random.chance(1, 3) ? [random.pick(all)] : drawGroup(all, random);
  return ({ ends: [one, other] }) => group.includes(one.node) !== group.includes(other.node);
}

function endsAt(nodes: readonly string[]): (cable: Cable) => boolean {
  return ({ ends }) => ends.some(({ node }) => nodes.includes(node));
}

/** At least one node, and at most half of them. */
function drawGroup(all: readonly string[], random: Random): readonly string[] {
  const size = random.between(1, Math.max(2, Math.floor(all.length / 2) + 1));
  const chosen = shuffled(all, random).slice(0, size);
  return all.filter((node) => chosen.includes(node));
}

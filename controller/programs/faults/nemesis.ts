/** The faults of `--nemesis`: one scene after the other, with a calm time between them. */

import { createRandom, type Random, shuffled } from "../../../device/random.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { FaultInjector } from "../../experiment/fault-injector.ts";
import type { Fault } from "../../experiment/model.ts";
import type { Occurrence } from "../../experiment/schedule.ts";
import { type IdleFault, type NodeFaultKind, survivableFaultKinds } from "../../workload/trial-result.ts";
import type { TrialSettings } from "../trial-types.ts";
import { type CastFault, castFault } from "./cast.ts";
import { type FaultChange, type FaultPlan, ownStorage, type TrialView, whyImpossible } from "./plan.ts";
import { openingScenes, type Scene, type Shape, scenesOf } from "./scenes.ts";

/** With all faults: the shortest calm time, and the longest wait for the nodes to serve again, in intervals. */
const intervals = { calmMin: 0.25, waitMax: 5 } as const;
/** The nodes count as serving after as many successes as they had in this time before the first fault, within these bounds. */
const serving = { us: 750_000, min: 8, max: 60 } as const;
const pollEveryUs = 50_000;

/** The kinds of faults that a trial is asked to draw. */
export function drawnKinds({
  faults,
  hasAllFaults,
}: Pick<TrialSettings, "faults" | "hasAllFaults">): readonly NodeFaultKind[] {
  return [...new Set([...faults, ...(hasAllFaults === true ? survivableFaultKinds : [])])];
}

/** The plan of one run. */
export class Nemesis implements FaultPlan {
  readonly endUs: number;
  readonly idle: readonly IdleFault[];
  readonly #settings: TrialSettings;
  readonly #injector: FaultInjector;
  readonly #cutsCables: boolean;
  readonly #random: Random;
  readonly #scenes: Iterator<Scene, undefined>;
  /** All nodes. The first one stands in for a leader that is not known, and then moves to the end. */
  readonly #standIns: string[];
  #victim: string | null = null;
  /** The rest of the present scene, in the order of time. */
  readonly #changes: { atUs: number; readonly waits: boolean; make(view: TrialView): FaultChange | null }[] = [];
  /** The earliest start of the next scene. */
  #sceneUs: number;
  /** The last change, and the number of successes at its time; `null` before the first. */
  #last: { readonly atUs: number; readonly successes: number } | null = null;
  #successesNeeded: number = serving.min;
  #ids = 0;

  /** @param cutsCables See `Cast`. */
  constructor(settings: TrialSettings, injector: FaultInjector, cutsCables: boolean) {
    const { bench, seed, durationUs, faultIntervalUs } = settings;
    this.endUs = durationUs;
    this.idle = drawnKinds(settings).flatMap((kind) => {
      // After a full simulated disk, a node's messages wait for its next save, which may never come.
      const why = kind === "disk-full" && settings.network === undefined ? ownStorage : whyImpossible(kind, settings);
      return why === null ? [] : { kind, why };
    });
    const kinds = drawnKinds(settings).filter((kind) => this.idle.every((idle) => idle.kind !== kind));
    this.#settings = settings;
    this.#injector = injector;
    this.#cutsCables = cutsCables;
    this.#random = createRandom(seed).fork("nemesis");
    this.#scenes = scenesInOrder(settings, kinds);
    this.#standIns = [
      ...shuffled(
        bench.boards.map(({ name }) => name),
        this.#random,
      ),
    ];
    this.#sceneUs = kinds.length === 0 ? durationUs : Math.round(faultIntervalUs / 2);
  }

  get nextUs(): number | null {
    return this.#changes[0]?.atUs ?? (this.#sceneUs < this.endUs ? this.#sceneUs : null);
  }

  take(view: TrialView): FaultChange | null {
    const { leader, successes } = view;
    const [change] = this.#changes;
    if (change !== undefined && this.#last === null) {
      this.#successesNeeded = Math.min(Math.max((successes * serving.us) / change.atUs, serving.min), serving.max);
    }
    if (change?.waits !== false && this.#awaitsService(change?.atUs ?? this.#sceneUs, successes)) {
      for (const each of this.#changes) each.atUs = Math.min(each.atUs + pollEveryUs, this.endUs);
      this.#sceneUs += pollEveryUs;
    } else if (change === undefined) this.#beginScene(leader);
    else {
      this.#changes.shift();
      this.#last = { atUs: change.atUs, successes };
      return change.make(view);
    }
    return null;
  }

  /** A change shows little if no write was acknowledged just before it, and no read has looked for the last one's damage. */
  #awaitsService(atUs: number, successes: number): boolean {
    const { hasAllFaults, faultIntervalUs } = this.#settings;
    if (hasAllFaults !== true || this.#last === null) return false;
    const isOverdue = atUs >= Math.min(this.#last.atUs + intervals.waitMax * faultIntervalUs, this.endUs);
    return !isOverdue && successes - this.#last.successes < this.#successesNeeded;
  }

  #beginScene(known: string | null): void {
    const { bench, hasAllFaults, sparesMajority = false, faultIntervalUs } = this.#settings;
    const random = this.#random;
    const standIn = this.#standIns.shift() ?? "";
    this.#standIns.push(standIn);
    const leader = known ?? standIn;
    const nodes = [
      leader,
      ...shuffled(
        this.#standIns.filter((node) => node !== leader),
        random,
      ),
    ];
    this.#victim ??= leader;
    const cast = { bench, nodes, victim: this.#victim, sparesMajority, cutsCables: this.#cutsCables, random };
    const timeOf = (share: number): number => Math.min(this.#sceneUs + Math.round(share * faultIntervalUs), this.endUs);
    let length = 0;
    for (const shape of this.#scenes.next().value ?? []) {
      const [from, to] = shape.during ?? [0, 1];
      length = Math.max(length, to);
      if (timeOf(from) >= this.endUs) continue;
      if (hasAllFaults === true && shape.writesFrom !== undefined)
        this.#addWrites(timeOf(shape.writesFrom), timeOf(to));
      this.#add(shape, castFault(shape, cast), timeOf(from), timeOf(to));
    }
    this.#changes.sort((one, other) => one.atUs - other.atUs);
    this.#sceneUs = timeOf(hasAllFaults === true ? length + intervals.calmMin : 2);
  }

  #addWrites(beginUs: number, endUs: number): void {
    for (const isOn of [true, false]) {
      const make = ({ writeApart }: TrialView): null => {
        writeApart?.(isOn);
        return null;
      };
      this.#changes.push({ atUs: isOn ? beginUs : endUs, waits: isOn, make });
    }
  }

  #add(
    { kind, awaitsFailover }: Shape,
    { faults, undoing, text, endText }: CastFault,
    beginUs: number,
    endUs: number,
  ): void {
    const occurrenceOf = (fault: Fault): Occurrence => {
      this.#ids += 1;
      return { id: this.#ids, fault, times: 0, beginUs, endUs, line: 0 };
    };
    const occurrences = faults.map(occurrenceOf);
    const undoings = undoing === undefined ? [] : [{ ...occurrenceOf(undoing), endUs: null }];
    const id = this.#ids;
    const begin = (): FaultChange => {
      return { id, actions: this.#perform("begin", occurrences), begins: { kind, text, endText }, ends: false };
    };
    const end = (): FaultChange => {
      const actions = [...this.#perform("end", occurrences), ...this.#perform("begin", undoings)];
      return { id, actions, begins: null, ends: true };
    };
    // A bit flips in a moment, and its server starts again at once.
    this.#changes.push(
      { atUs: beginUs, waits: false, make: begin },
      { atUs: kind === "bit-rot" ? beginUs : endUs, waits: awaitsFailover === true, make: end },
    );
  }

  #perform(kind: "begin" | "end", occurrences: readonly Occurrence[]): readonly BenchAction[] {
    const view = { boards: this.#standIns, leader: null, voters: this.#standIns };
    return occurrences.flatMap((occurrence) => this.#injector.perform({ atUs: 0, kind, occurrence }, view).actions);
  }
}

/** The kinds take turns, each with its most revealing scene first. The seed rotates the rest, so that a few short runs have all. */
function* scenesInOrder(
  { faults, hasAllFaults, seed }: TrialSettings,
  kinds: readonly NodeFaultKind[],
): Generator<Scene, undefined> {
  const rotated = <Item>(items: readonly Item[], by: number): readonly Item[] =>
    items.map((item, at) => items.at((at + by) % items.length) ?? item);
  const decks = rotated(kinds, seed - 1).map((kind) => {
    const [first = [], ...rest] = scenesOf(kind, kinds);
    return { kind, first, scenes: [first, ...rotated(rest, seed - 1)] };
  });
  if (hasAllFaults === true) {
    const possible = openingScenes.map((scene) => scene.filter(({ kind }) => kinds.includes(kind)));
    yield* decks.filter(({ kind }) => faults.includes(kind)).map(({ first }) => first);
    yield* possible.filter((scene) => scene.length > 0);
  }
  for (let round = hasAllFaults === true ? 1 : 0; ; round += 1) {
    for (const { scenes } of decks) yield scenes[round % scenes.length] ?? [];
  }
}

/** The faults of an experiment with `recorded`. As in `--nemesis`, they may overlap in any way, and follow the leader. */

import { parseDurationUs } from "../../../../sim/kernel/duration.ts";
import type { FaultInjector } from "../../../experiment/fault-injector.ts";
import { whyImpossible } from "../../../experiment/fault-kinds.ts";
import { withNames } from "../../../experiment/file/target.ts";
import { type Occurrence, planOccurrences, stepsOf } from "../../../experiment/schedule.ts";
import type { RunSettings } from "../settings.ts";
import type { IdleFault } from "./kinds.ts";
import type { FaultChange, FaultPlan, RunView } from "./plan.ts";
import { undoneJumpText, wordsOf } from "./words.ts";

type Cue = { readonly atUs: number } & (
  | { readonly leader: string }
  | { readonly writesApart: boolean }
  | { make(view: RunView): FaultChange | null }
);

/** The wait for a leader, and for the end of an adapter's fault. The limit is for the whole run. */
const leaderWait = { everyUs: 50_000, usMax: 30_000_000 } as const;

/** The plan of one run. */
export class RecordedPlan implements FaultPlan {
  readonly idle: IdleFault[] = [];
  readonly #settings: RunSettings;
  readonly #injector: FaultInjector;
  /** What is still to come, in the order of time. */
  readonly #cues: Cue[];
  /** For each node of the file, the one that has its role now. Always a permutation. */
  readonly #actors: Map<string, string>;
  #waitedUs = 0;

  constructor(settings: RunSettings, injector: FaultInjector) {
    const { bench, scheduled, durationUs, recorded } = settings;
    this.#settings = settings;
    this.#injector = injector;
    this.#actors = new Map(bench.boards.map(({ name }) => [name, name]));
    const cues = [
      ...(recorded?.leaders ?? []).map(({ at, node }) => ({ atUs: parseDurationUs(at), leader: node })),
      ...(recorded?.newKeys ?? []).flatMap((period) => [
        { atUs: parseDurationUs(period.at), writesApart: true },
        { atUs: parseDurationUs(period.at) + parseDurationUs(period.for), writesApart: false },
      ]),
      ...planOccurrences({ faults: scheduled, durationUs }).flatMap((occurrence) => this.#cuesOf(occurrence)),
    ];
    this.#cues = cues.filter(({ atUs }) => atUs <= durationUs).sort((one, other) => one.atUs - other.atUs);
  }

  get nextUs(): number | null {
    return this.#cues[0] === undefined ? null : this.#cues[0].atUs + this.#waitedUs;
  }

  get endUs(): number {
    return this.#settings.durationUs + this.#waitedUs;
  }

  take(view: RunView): FaultChange | null {
    const cue = this.#cues.shift();
    if (cue === undefined) return null;
    if ("make" in cue) return cue.make(view);
    if ("writesApart" in cue) view.writeApart?.(cue.writesApart);
    else if (this.#mustWait(view)) {
      this.#cues.unshift(cue);
      this.#waitedUs += leaderWait.everyUs;
    } else if (view.leader !== null) this.#recast(cue.leader, view.leader);
    return null;
  }

  #mustWait({ leader, isSettling = false }: RunView): boolean {
    return (leader === null || isSettling) && this.#settings.network !== undefined && this.#waitedUs < leaderWait.usMax;
  }

  #recast(role: string, leader: string): void {
    const former = this.#actorOf(role);
    for (const [other, actor] of this.#actors) if (actor === leader) this.#actors.set(other, former);
    this.#actors.set(role, leader);
  }

  /** A cable between two nodes follows their roles. */
  #actorOf(name: string): string {
    const { cables } = this.#settings.bench;
    const actors = cables.find((cable) => cable.name === name)?.ends.map(({ node }) => this.#actors.get(node));
    const cable = cables.find(({ ends }) => ends.every(({ node }) => actors?.includes(node)));
    return this.#actors.get(name) ?? cable?.name ?? name;
  }

  #cuesOf(occurrence: Occurrence): readonly Cue[] {
    const { id, line, endUs } = occurrence;
    let { fault } = occurrence;
    const why = whyImpossible(fault.kind, this.#settings);
    if (why !== null) {
      this.idle.push({ kind: fault.kind, line, why });
      return [];
    }
    // Damage stays on its node: no system survives it on a majority.
    const followsRoles = fault.kind !== "bit-rot" && fault.kind !== "lost-flush";
    const boards = [...this.#actors.keys()];
    return stepsOf(occurrence).map((step) => ({
      atUs: step.atUs,
      make: ({ leader }) => {
        const isBegin = step.kind === "begin";
        if (isBegin && followsRoles) fault = withNames(fault, (name) => this.#actorOf(name));
        const view = { boards, leader, voters: boards };
        const { actions, targets } = this.#injector.perform({ ...step, occurrence: { ...occurrence, fault } }, view);
        if (isBegin && actions.length === 0) this.idle.push({ kind: fault.kind, line, why: "no node was its target" });
        const byUs = fault.kind === "clock-jump" && endUs !== null ? -fault.byUs : null;
        const words = { ...wordsOf(fault, targets), ...(byUs !== null && { endText: undoneJumpText }) };
        if (isBegin) return { id, actions, begins: words, ends: endUs === null };
        const undoing = byUs === null ? [] : targets.map((board) => ({ kind: "jumpClock", board, byUs }) as const);
        return { id, actions: [...actions, ...undoing], begins: null, ends: step.kind === "end" };
      },
    }));
  }
}

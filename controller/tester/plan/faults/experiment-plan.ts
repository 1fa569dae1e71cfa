/** The faults of an experiment's file on learners' nodes. Each waits for its target, as on Raft's boards. */

import { createRandom } from "../../../../device/random.ts";
import type { Bench } from "../../../../hardware/model.ts";
import type { ClusterView } from "../../../base/bench.ts";
import { effectsOf } from "../../../experiment/actions.ts";
import { Agenda } from "../../../experiment/agenda.ts";
import { whyMissed } from "../../../experiment/analysis/missed-faults.ts";
import type { FaultInjector } from "../../../experiment/fault-injector.ts";
import { whyImpossible } from "../../../experiment/fault-kinds.ts";
import { Roles } from "../../../experiment/roles.ts";
import type { Occurrence } from "../../../experiment/schedule.ts";
import type { Planner } from "../../../experiment/separation.ts";
import { type Lack, Targets } from "../../../experiment/targets.ts";
import type { RunSettings } from "../settings.ts";
import type { FaultWords, IdleFault } from "./kinds.ts";
import type { FaultChange, FaultPlan, RunView } from "./plan.ts";
import { separationText, wordsOf } from "./words.ts";

/** The bench on which faults are planned, and the injector that tracks them. */
export type Planning = { readonly bench: Bench; readonly planner: Planner; readonly injector: FaultInjector };

const leaderAdvice = 'A node must send bench {"type":"leader","leads":true} while its server leads';

/** The plan of one run. */
export class ExperimentPlan implements FaultPlan {
  readonly idle: IdleFault[] = [];
  readonly #settings: RunSettings;
  readonly #planning: Planning;
  readonly #agenda: Agenda;
  readonly #targets: Targets;

  constructor(settings: RunSettings, planning: Planning) {
    const { bench, planner, injector } = planning;
    this.#settings = settings;
    this.#planning = planning;
    this.#agenda = new Agenda({ faults: settings.scheduled, durationUs: settings.durationUs });
    this.#targets = new Targets(bench, planner, injector, new Roles(undefined, false));
  }

  get nextUs(): number | null {
    return this.#agenda.nextUs;
  }

  get endUs(): number {
    return this.#agenda.endUs;
  }

  take({ leader }: RunView): FaultChange | null {
    const boards = this.#planning.bench.boards.map(({ name }) => name);
    const view = { boards, leader, voters: boards };
    const { step, wait } = this.#agenda.take((occurrence) => this.#lackOf(occurrence, view));
    if (wait?.happens === false) {
      const { kind } = wait.fault;
      const why = whyImpossible(kind, this.#settings) ?? whyMissed({ ...wait, atUs: 0 });
      this.idle.push({ kind, line: wait.line, why: wait.lacked === "role" ? `${why}. ${leaderAdvice}` : why });
    }
    if (step === undefined) return null;
    const { id, fault, line, endUs } = step.occurrence;
    const isCovered = step.kind === "begin" && this.#isCovered(step.occurrence, view);
    if (isCovered) this.idle.push({ kind: fault.kind, line, why: "an earlier fault had its effect for all that time" });
    const { actions, targets } = this.#planning.injector.perform(step, this.#targets.viewFor(fault, view));
    const words = { ...wordsOf(fault, targets), ...(fault.kind === "isolate" && this.#isolation(targets)), line };
    const begins = step.kind === "begin" && !isCovered ? words : null;
    return { id, actions, begins, ends: step.kind === "end" || endUs === null };
  }

  #lackOf(occurrence: Occurrence, view: ClusterView): Lack | null {
    const { fault } = occurrence;
    if (whyImpossible(fault.kind, this.#settings) !== null) return "effect";
    // Without any report, every node would count as a follower.
    if ("target" in fault && fault.target.kind === "follower" && view.leader === null) return "role";
    return this.#targets.lackOf(occurrence, view);
  }

  /** Whether active faults do all that this one would do, until its end. Random targets are not known yet. */
  #isCovered({ fault, times, endUs }: Occurrence, view: ClusterView): boolean {
    const { bench, planner, injector } = this.#planning;
    if ("target" in fault && !["named", "next", "all"].includes(fault.target.kind)) return false;
    const outlasts = (other: Occurrence): boolean => other.fault.kind !== "flap" && (other.endUs ?? 0) >= (endUs ?? 0);
    return effectsOf(fault, { bench, view, random: createRandom(0), times }, planner).effects.every(
      (effect) => (fault.kind === "crash" || injector.holds(effect)) && injector.active(effect.part).some(outlasts),
    );
  }

  /** Names the isolated nodes, since a long list of cables would be hard to read. `null` if the cables do not show them. */
  #isolation(cut: readonly string[]): Omit<FaultWords, "kind"> | null {
    const { boards, cables } = this.#planning.bench;
    const lost = (node: string): number =>
      cables.filter(({ name, ends }) => cut.includes(name) && ends.some((end) => end.node === node)).length;
    const most = Math.max(...boards.map(({ name }) => lost(name)));
    const apart = boards.map(({ name }) => name).filter((name) => lost(name) === most);
    if (apart.length === boards.length) return null;
    return { text: separationText(apart, "the other nodes"), endText: "These cables are whole again.", targets: apart };
  }
}

/**
 * Begins faults when a board does something, such as winning an election. Many bugs need a fault within a millisecond
 * of such a step, which a random time almost never hits.
 */

import type { ReplicaEvent } from "../../device/replica/host.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import type { WorldEvent } from "../../sim/cluster/world-settings.ts";
import type { Experiment, ScheduledFault, Trigger, TriggeredSchedule } from "./model.ts";
import { planOccurrence, type Step } from "./schedule.ts";

/** A triggered fault, and how often it has occurred. */
type Waiting = ScheduledFault & { readonly schedule: TriggeredSchedule; times: number };

/** The run whose boards trigger faults. */
export type TriggeredRun = {
  nowUs(): number;
  /** Performs the step at its time, after the board has completed what it is doing. */
  schedule(step: Step): void;
};

/** The triggered faults of one simulated run. */
export class Triggers {
  readonly #waiting: readonly Waiting[];
  readonly #durationUs: number;
  readonly #run: TriggeredRun;
  #nextId: number;

  /** Numbers its occurrences from `firstId` on. */
  constructor({ faults, durationUs }: Experiment, firstId: number, run: TriggeredRun) {
    this.#waiting = faults.flatMap(({ schedule, ...rest }) =>
      schedule.kind === "triggered" ? [{ ...rest, schedule, times: 0 }] : [],
    );
    this.#durationUs = durationUs;
    this.#nextId = firstId;
    this.#run = run;
  }

  /** Whether the experiment has a triggered fault. */
  get areNeeded(): boolean {
    return this.#waiting.length > 0;
  }

  /** Call with each event of the world. */
  event(event: WorldEvent): void {
    if (event.kind === "board") this.#fire(triggerOfEvent(event.event), event.board);
  }

  /** Call with each message that a board sends. */
  sent(message: PeerMessage): void {
    const trigger = triggerOfMessage(message);
    if (trigger !== null) this.#fire(trigger, boardOf(message.from));
  }

  #fire(trigger: Trigger | null, board: string): void {
    const nowUs = this.#run.nowUs();
    for (const waiting of this.#waiting) {
      const { fault, schedule, times } = waiting;
      if (schedule.on !== trigger || times >= schedule.timesMax) continue;
      const beginUs = nowUs + schedule.afterUs;
      if (nowUs < schedule.firstUs || beginUs >= Math.min(schedule.untilUs, this.#durationUs)) continue;
      const target = { kind: "named", names: [board] } as const;
      const aimed = schedule.hitsThatBoard && "target" in fault ? { ...waiting, fault: { ...fault, target } } : waiting;
      for (const step of planOccurrence(aimed, { id: this.#nextId, times, beginUs }, this.#durationUs)) {
        this.#run.schedule(step);
      }
      this.#nextId += 1;
      waiting.times += 1;
    }
  }
}

function triggerOfEvent(event: ReplicaEvent): Trigger | null {
  switch (event.type) {
    case "opened":
      return "starts";
    case "role":
      if (event.role === "candidate") return "campaigns";
      return event.role === "leader" ? "wins an election" : null;
    case "committed":
      return "commits";
    case "truncated":
      return "truncates its log";
    case "configuration":
      return "changes its configuration";
    case "compacted":
      return "takes a snapshot";
    case "snapshotReceived":
      return "installs a snapshot";
    case "transfer":
      return event.phase === "begun" ? "begins a transfer" : null;
    default:
      return null;
  }
}

function triggerOfMessage(message: PeerMessage): Trigger | null {
  switch (message.type) {
    case "voteReply":
      return message.granted ? "votes" : null;
    case "appendAccepted":
      return "acknowledges entries";
    case "fetch":
      if (message.isFlushing) return null;
      if (message.heldParts > 0) return "acknowledges a part of a snapshot";
      return message.prevIndex > message.commit ? "acknowledges entries" : null;
    case "snapshotReply":
      return "acknowledges a part of a snapshot";
    default:
      return null;
  }
}

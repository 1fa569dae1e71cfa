/** Restores the machines from the parts of a snapshot, which come from the disk or from the leader. */

import { messageOf } from "../errors.ts";
import type { MachineHost, RestorePart, StatePart } from "../machine/host.ts";
import { InvariantViolation } from "../raft/index.ts";

/** The one snapshot that a replica may be restoring. */
export class IncomingSnapshot {
  readonly #machines: MachineHost;
  /** Receives the parts of a snapshot that is being read or received; `null` if there is none. */
  #restorePart: RestorePart | null = null;

  constructor(machines: MachineHost) {
    this.#machines = machines;
  }

  get isUnfinished(): boolean {
    return this.#restorePart !== null;
  }

  /** Restores the next part of a snapshot. The machines keep their current state until the last part. */
  restore(number: number, part: StatePart): void {
    if (number === 0) this.#restorePart = this.#machines.restore();
    try {
      this.#restorePart?.(part);
    } catch (error) {
      const detail = messageOf(error);
      throw new InvariantViolation("a snapshot contains one state", detail);
    }
    if (part.isLast) this.#restorePart = null;
  }

  /** Drops the parts of an unfinished snapshot. */
  abandon(): void {
    this.#restorePart = null;
  }
}

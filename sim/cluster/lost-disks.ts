/** The disks that were lost or damaged, so that faults can leave each configuration a quorum. */

import type { Configuration, MemberId } from "../../device/raft/index.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { isQuorum } from "../checks/quorum.ts";

/** The members whose disk was lost or damaged. */
export class LostDisks {
  readonly #members = new Set<MemberId>();
  readonly #configurationsInForce: () => readonly Configuration[];

  constructor(configurationsInForce: () => readonly Configuration[]) {
    this.#configurationsInForce = configurationsInForce;
  }

  add(member: MemberId): void {
    this.#members.add(member);
  }

  has(member: MemberId): boolean {
    return this.#members.has(member);
  }

  /** Whether any member on this board has ever lost its disk. */
  hasAnyOf(board: string): boolean {
    for (const member of this.#members) if (boardOf(member) === board) return true;
    return false;
  }

  /** Whether a quorum of each configuration in force still has its disk, without these members. */
  keepsQuorum(without: readonly MemberId[]): boolean {
    const isAvailable = (member: MemberId): boolean => !without.includes(member) && !this.#members.has(member);
    return this.#configurationsInForce().every((each) => isQuorum(each, isAvailable));
  }
}

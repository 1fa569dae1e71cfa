/** Checks that a leader gives up a transfer that does not succeed (§3.10), since it refuses all writes meanwhile. */

import type { MemberId, Raft, RaftOptions } from "../../device/raft/index.ts";
import type { BrokenInvariant } from "./violation.ts";

/** A leader's latest transfer: for how long the leader has been active since its begin, and when it last was. */
type Transfer = { activeUs: number; seenAtUs: number };

/** The dissertation suggests about one election timeout, so this leaves room for other choices. */
const electionTimeoutsMax = 3;

/** Observes the leadership transfers of all boards. Times are those of the leader's clock. */
export class TransferChecks {
  readonly #options: RaftOptions;
  readonly #transfers = new Map<MemberId, Transfer>();

  constructor(options: RaftOptions) {
    this.#options = options;
  }

  /** Records that a leader begins a transfer. */
  begun(leader: MemberId, clockUs: number): void {
    this.#transfers.set(leader, { activeUs: 0, seenAtUs: clockUs });
  }

  /** Checks a board that sends a heartbeat. */
  heartbeatSent(raft: Raft, clockUs: number): BrokenInvariant | null {
    const transfer = this.#transfers.get(raft.id);
    if (transfer === undefined) return null;
    if (raft.pending.leadershipTransfers === 0) {
      this.#transfers.delete(raft.id);
      return null;
    }
    // A longer gap is a pause of the process, in which it cannot give up.
    transfer.activeUs += Math.min(clockUs - transfer.seenAtUs, this.#options.heartbeatUs);
    transfer.seenAtUs = clockUs;
    if (transfer.activeUs <= electionTimeoutsMax * this.#options.electionTimeoutMaxUs) return null;
    const detail = `its transfer has been pending for more than ${electionTimeoutsMax} election timeouts`;
    return { invariant: "a leadership transfer ends in time", detail };
  }
}

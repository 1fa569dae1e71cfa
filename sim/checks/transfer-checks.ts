/**
 * Checks leadership transfers (§3.10). A leader gives up one that does not succeed, since it refuses all writes meanwhile.
 * Its request to campaign may arrive at any later time, so it has no lease for the rest of its term.
 */

import type { MemberId, Raft, RaftOptions, Term } from "../../device/raft/index.ts";
import type { BrokenInvariant } from "./violation.ts";

/** A leader's latest transfer: for how long the leader has been active since its begin, and when it last was. */
type Transfer = { activeUs: number; seenAtUs: number };

/** The dissertation suggests about one election timeout, so this leaves room for other choices. */
const electionTimeoutsMax = 3;

/** Observes the leadership transfers of all boards. Times are those of the leader's clock. */
export class TransferChecks {
  readonly #options: RaftOptions;
  readonly #transfers = new Map<MemberId, Transfer>();
  /** The latest term in which each leader has asked a successor to campaign. */
  readonly #askedIn = new Map<MemberId, Term>();

  constructor(options: RaftOptions) {
    this.#options = options;
  }

  /** Records that a leader begins a transfer. */
  begun(leader: MemberId, clockUs: number): void {
    this.#transfers.set(leader, { activeUs: 0, seenAtUs: clockUs });
  }

  /** Checks a leader that asks a successor to campaign. */
  asked(raft: Raft): BrokenInvariant | null {
    if (raft.role === "leader") this.#askedIn.set(raft.id, raft.term);
    return this.#checkLease(raft);
  }

  /** Checks a board that sends a heartbeat. */
  heartbeatSent(raft: Raft, clockUs: number): BrokenInvariant | null {
    return this.#checkLease(raft) ?? this.#checkAge(raft, clockUs);
  }

  #checkLease({ id, term, holdsLease }: Raft): BrokenInvariant | null {
    if (!holdsLease || this.#askedIn.get(id) !== term) return null;
    return {
      invariant: "a leader that hands over has no lease",
      detail: `it still relies on its lease, although it has asked a successor to take over from term ${term}`,
    };
  }

  #checkAge(raft: Raft, clockUs: number): BrokenInvariant | null {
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

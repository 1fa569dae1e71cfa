/** Checks snapshot transfers: a follower acknowledges only parts that it has, and gets again those that it lost. */

import type { Fetch, LogIndex, SnapshotPart, SnapshotReply, Term } from "../../device/raft/index.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { forgetOldest } from "../kernel/forget-oldest.ts";
import type { BrokenInvariant } from "./violation.ts";

/** The snapshot that a leader sends to a follower. */
type Transfer = {
  readonly term: Term;
  readonly index: LogIndex;
  /** Since when the leader knows that the follower needs the first part; `null` if it does not, or has sent it. */
  needsFirstUs: number | null;
  /** With pull, the furthest position from which the follower has fetched. A fetch from before it is late, or its log diverges. */
  fetchedIndex: LogIndex;
};

/** More transfers than can begin while a reply waits for a disk. */
const transfersKept = 4_096;

/** Observes the snapshot transfers of all boards. */
export class SnapshotChecks {
  /** By leader and follower. */
  readonly #transfers = new Map<string, Transfer>();
  /** By follower, term and snapshot: the most parts that the follower ever held. */
  readonly #savedParts = new Map<string, number>();
  readonly #nowUs: () => number;
  readonly #hasBatches: boolean;

  /** `hasBatches`: boards may handle several inputs before they send anything. */
  constructor(nowUs: () => number, hasBatches: boolean) {
    this.#nowUs = nowUs;
    this.#hasBatches = hasBatches;
  }

  /** Checks a part that a leader sends. */
  sent({ from, to, term, snapshotIndex: index, part }: SnapshotPart): BrokenInvariant | null {
    const key = `${from} ${to}`;
    const before = this.#transfers.get(key);
    const needsFirstUs = part === 0 ? null : (before?.needsFirstUs ?? null);
    const fetchedIndex = before?.term === term ? before.fetchedIndex : 0;
    this.#transfers.set(key, { term, index, needsFirstUs, fetchedIndex });
    // An earlier input of the report's batch may have caused this part.
    if (needsFirstUs === null || (this.#hasBatches && needsFirstUs === this.#nowUs())) return null;
    const detail = `it sent part ${part + 1} of a snapshot to ${boardOf(to)}, which had reported that it holds no part`;
    return { invariant: "a follower gets the parts that it lacks", detail };
  }

  /** Records a part that a follower saves. */
  saving({ to, term, snapshotIndex, part }: SnapshotPart): void {
    const key = `${to} ${term} ${snapshotIndex}`;
    this.#savedParts.set(key, Math.max(part + 1, this.#savedParts.get(key) ?? 0));
    forgetOldest(this.#savedParts, transfersKept);
  }

  /** Checks a message in which a follower states how many parts it holds. */
  replied({ from, term, snapshotIndex, heldParts }: SnapshotReply | Fetch): BrokenInvariant | null {
    const saved = this.#savedParts.get(`${from} ${term} ${snapshotIndex}`) ?? 0;
    if (heldParts <= saved) return null;
    const detail = `it acknowledged ${heldParts} parts of a snapshot, but has saved ${saved}`;
    return { invariant: "acknowledged parts are of that snapshot", detail };
  }

  /** Records a fetch that a leader receives. */
  fetched({ from, to, term, prevIndex, isFlushing, snapshotIndex, heldParts }: Fetch): void {
    const transfer = this.#transfers.get(`${to} ${from}`);
    if (transfer?.term !== term || isFlushing) return;
    const holdsNone = heldParts === 0 || snapshotIndex !== transfer.index;
    if (holdsNone && prevIndex < transfer.fetchedIndex) return;
    transfer.fetchedIndex = Math.max(transfer.fetchedIndex, prevIndex);
    this.#note(transfer, holdsNone);
  }

  /** Records a reply that a leader receives. */
  received({ from, to, term, snapshotIndex, part, heldParts }: SnapshotReply): void {
    const transfer = this.#transfers.get(`${to} ${from}`);
    if (transfer?.term === term && transfer.index === snapshotIndex) this.#note(transfer, heldParts === 0 && part > 0);
  }

  #note(transfer: Transfer, needsFirst: boolean): void {
    transfer.needsFirstUs = needsFirst ? (transfer.needsFirstUs ?? this.#nowUs()) : null;
  }
}

/** The effects that the core returns for its host to carry out. */

import type {
  Configuration,
  Entry,
  HardState,
  LogIndex,
  MemberId,
  Message,
  RoleName,
  Snapshot,
  SnapshotPart,
  StatePart,
  Term,
} from "./types.ts";

/** State to write to disk, the hard state before the entries. Saves become durable in the order of their ids. */
export type Save = {
  readonly id: number;
  /** `null`: unchanged. */
  readonly hardState: HardState | null;
  /** Parts of a snapshot from the leader, in order; part 0 starts a new one. No effect until the last part. */
  readonly parts: readonly SnapshotPart[];
  /** The snapshot that `parts` completes. It replaces the whole log and is written before `entries`. */
  readonly snapshot: Snapshot | null;
  /** Entries in order. Entries on disk from the first one's index on are replaced. */
  readonly entries: readonly Entry[];
};

/** A snapshot message to which the host adds the data. */
export type PartToSend = Omit<SnapshotPart, keyof StatePart>;

/** The host's id for a read, returned with the result. */
export type ReadId = number;

/** The result of a read request. */
export type ReadResult =
  /** The host may answer it as soon as the state machines have applied `index`. */
  | { readonly id: ReadId; readonly ready: true; readonly index: LogIndex }
  /** The read failed and may be retried. */
  | { readonly id: ReadId; readonly ready: false; readonly reason: string };

/** A cause by which reports recognize a leader that steps down without a majority, or a requested transfer. */
export type RoleCause = "noMajority" | "transfer";

/** How many of a group of voters voted for a board. */
export type Tally = { readonly granted: number; readonly voters: number };

/** Events for logs, screens and checks. The core does not depend on them. */
export type RaftEvent =
  | {
      readonly type: "role";
      readonly role: RoleName;
      readonly term: Term;
      /** For people; programs use `cause`. */
      readonly reason: string;
      readonly cause?: RoleCause;
      /** A new leader's votes among the voters of its configuration; in a joint one, then among the outgoing voters. */
      readonly votes?: readonly Tally[];
    }
  | { readonly type: "leader"; readonly leader: MemberId | null; readonly term: Term }
  | { readonly type: "committed"; readonly index: LogIndex }
  | { readonly type: "truncated"; readonly from: LogIndex }
  | { readonly type: "configuration"; readonly index: LogIndex; readonly configuration: Configuration }
  | { readonly type: "snapshotReceived"; readonly index: LogIndex }
  | { readonly type: "snapshotSent"; readonly to: MemberId; readonly index: LogIndex }
  | {
      readonly type: "transfer";
      readonly to: MemberId;
      readonly phase: "begun" | "asked" | "abandoned";
      readonly reason?: string;
    };

/**
 * The effects of one drain. The host sends `send` and `parts` first, so that other boards work while this board's disk
 * does. Then it starts the save, restores the snapshot, applies the entries and answers the reads, in this order.
 */
export type Effects = {
  readonly save: Save | null;
  /** Messages to send immediately. */
  readonly send: readonly Message[];
  /**
   * Parts of a snapshot to send immediately. The host adds the data from the state machines as they were before
   * `apply`, and omits parts beyond the last one.
   */
  readonly parts: readonly PartToSend[];
  /** Messages to send only when save `heldUntil` is durable, because they promise what it contains. */
  readonly held: readonly Message[];
  readonly heldUntil: number;
  /** The snapshot that the state machines restore, from the parts in `save`, before `apply`. */
  readonly restore: Snapshot | null;
  /** Committed entries to apply. */
  readonly apply: readonly Entry[];
  readonly reads: readonly ReadResult[];
  readonly events: readonly RaftEvent[];
};

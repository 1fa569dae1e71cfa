/**
 * The types of Raft: log entries, cluster configurations and messages.
 *
 * Sections (§) throughout `device/raft` are those of Diego Ongaro's dissertation, "Consensus: Bridging Theory and
 * Practice" (2014); "Figure 2" is the one-page summary in the Raft paper (Ongaro and Ousterhout, 2014).
 */

/** A logical time: at most one leader is elected in a term (§3.3). Starts at 0; the first election makes it 1. */
export type Term = number;

/** The position of an entry in the log. The first entry has index 1; 0 means "before the log". */
export type LogIndex = number;

/**
 * A member's identity in consensus. It is the board's name until the board loses its disk. The board then rejoins as a
 * new member, `<board>.<incarnation>`, because the votes and acknowledgements of the old one are lost.
 */
export type MemberId = string;

/** The host's time in whole microseconds since a fixed moment. It never decreases. */
export type TimeUs = number;

/** A duration in whole microseconds. */
export type DurationUs = number;

/**
 * The members of the cluster (§4). While `votersOutgoing` is not empty, the configuration is joint: a decision needs a
 * majority of `voters` and a majority of `votersOutgoing` (§4.3). All lists are sorted and have no duplicates.
 */
export type Configuration = {
  /** Members whose votes and acknowledgements count. In a joint configuration, the new voters. */
  readonly voters: readonly MemberId[];
  /** The old voters in a joint configuration, otherwise empty. */
  readonly votersOutgoing: readonly MemberId[];
  /** Members that receive the log but do not count for any majority (§4.2.1). */
  readonly learners: readonly MemberId[];
  /** Voters of the old configuration that become learners when the joint configuration is left. */
  readonly learnersNext: readonly MemberId[];
  /** Whether the leader leaves this joint configuration automatically once it is committed. */
  readonly autoLeave: boolean;
  /**
   * Boards that an operator has demoted or removed, and that must not become voters automatically. Consensus stores
   * this list but does not use it.
   */
  readonly pinned: readonly string[];
};

/** An entry of the replicated log. Immutable, because the log, messages and pending saves share the object. */
export type Entry =
  /** Appended by a new leader so that it can commit earlier entries (§3.6.2, §6.4). */
  | { readonly kind: "empty"; readonly index: LogIndex; readonly term: Term }
  /** A command for the state machines, opaque to consensus. ASCII text, so that its length is its size in bytes. */
  | { readonly kind: "command"; readonly index: LogIndex; readonly term: Term; readonly data: string }
  /** A new configuration, in force on a board as soon as it is in its log (§4.1). */
  | {
      readonly kind: "configuration";
      readonly index: LogIndex;
      readonly term: Term;
      readonly configuration: Configuration;
    };

/** The state besides the log that must survive a crash (Figure 2, "persistent state"). */
export type HardState = { readonly term: Term; readonly votedFor: MemberId | null };

/**
 * The metadata of a snapshot, which replaces the log up to its last entry (§5.1). The state itself may be large; the
 * host keeps it in its state machines and, in parts, on disk.
 */
export type Snapshot = {
  /** The last entry that the snapshot covers, and its term. */
  readonly index: LogIndex;
  readonly term: Term;
  /** The configuration in force at that entry. */
  readonly configuration: Configuration;
};

/** One part of the state machines' state: ASCII text, opaque to consensus. */
export type StatePart = { readonly data: string; readonly isLast: boolean };

/** The fields of all messages. `term` is the sender's current term, except in pre-votes and replies that grant them. */
type MessageHeader = { readonly from: MemberId; readonly to: MemberId; readonly term: Term };

/** RequestVote (Figure 2, §3.4), or the pre-vote before it (§9.6). */
export type VoteRequest = MessageHeader & {
  readonly type: "vote" | "preVote";
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** Whether the leader requested this election (leadership transfer, §3.10), so that voters need not protect it. */
  readonly transfer: boolean;
};

/** The reply to a vote request. `term` is the request's term if granted, otherwise the voter's own. */
export type VoteReply = MessageHeader & { readonly type: "voteReply" | "preVoteReply"; readonly granted: boolean };

/** AppendEntries (Figure 2, §3.5). */
export type Append = MessageHeader & {
  readonly type: "append";
  /** The entry before `entries`. The follower checks that its log has it. */
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly Entry[];
  /** The leader's commit index. */
  readonly commit: LogIndex;
};

/** Acknowledges an append or a whole snapshot: the follower's durable log matches the leader's up to `matchIndex`. */
export type AppendAccepted = MessageHeader & { readonly type: "appendAccepted"; readonly matchIndex: LogIndex };

/** Rejects an append whose previous entry the follower lacks. Lets the leader skip whole terms (§3.5, end). */
export type AppendRejected = MessageHeader & {
  readonly type: "appendRejected";
  /** The rejected `prevIndex`, by which the leader recognizes a late rejection. */
  readonly prevIndex: LogIndex;
  /** The follower's term at `prevIndex`, or at the end of a shorter log, and the first index of that term. */
  readonly conflictTerm: Term;
  readonly conflictIndex: LogIndex;
  /** The follower's last index. */
  readonly lastIndex: LogIndex;
};

/** A heartbeat without entries. The replies also confirm reads (§6.4). It never changes a follower's log. */
export type Heartbeat = MessageHeader & {
  readonly type: "heartbeat";
  /** The leader's commit index. */
  readonly commit: LogIndex;
  /** The follower's match index: the last entry that it has acknowledged. */
  readonly match: LogIndex;
  /** The number of the leader's heartbeat round in this term, returned in the reply; 0 if no reply is needed. */
  readonly round: number;
};
/** The reply to a heartbeat of that round. */
export type HeartbeatReply = MessageHeader & { readonly type: "heartbeatReply"; readonly round: number };

/** One part of a snapshot (InstallSnapshot, Figure 5.3). */
export type SnapshotPart = MessageHeader &
  StatePart & {
    readonly type: "snapshot";
    readonly snapshotIndex: LogIndex;
    readonly snapshotTerm: Term;
    readonly configuration: Configuration;
    /** The number of this part, from 0. */
    readonly part: number;
  };
/** The reply to part `part`: the first `heldParts` parts of that snapshot are durable on the follower. */
export type SnapshotReply = MessageHeader & {
  readonly type: "snapshotReply";
  readonly snapshotIndex: LogIndex;
  readonly part: number;
  readonly heldParts: number;
};

/** Pull: a leader announces itself to a member that does not fetch from it (Kafka's BeginQuorumEpoch). */
export type Announcement = MessageHeader & { readonly type: "announce"; readonly round: number };

/**
 * Pull: a follower's request for entries, its acknowledgement and its heartbeat. The answer is a `FetchReply`, a
 * `FetchDiverged` or a `SnapshotPart`; from a board that does not lead that term, a `Redirect`.
 */
export type Fetch = MessageHeader & {
  readonly type: "fetch";
  /** The entry before the wanted ones. If the leader's log has it, the fetch acknowledges the log up to there. */
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  /** The follower's commit index. */
  readonly commit: LogIndex;
  /** The latest round that the follower received in this term, or 0. Its first fetch with a round is sent at once. */
  readonly round: number;
  /** Whether the follower waits for its disk. The fetch then only returns the round: it acknowledges and requests nothing. */
  readonly isFlushing: boolean;
  /** The snapshot that the follower is receiving, and the number of its parts on disk, which is the wanted part. Else 0 and 0. */
  readonly snapshotIndex: LogIndex;
  readonly heldParts: number;
};

/** Pull: the answer to a fetch. Without entries, it only carries the commit index and the round. */
export type FetchReply = MessageHeader & {
  readonly type: "fetchReply";
  /** Those of the fetch. The leader's log has that entry if `entries` is not empty. */
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly Entry[];
  /** The leader's commit index. */
  readonly commit: LogIndex;
  /** The follower's match index: the last entry that it has acknowledged. */
  readonly match: LogIndex;
  /** The leader's latest round, which the next fetch returns. */
  readonly round: number;
};

/** Pull: the answer to a fetch after an entry that the leader's log lacks. The follower fetches from an earlier one. */
export type FetchDiverged = MessageHeader & {
  readonly type: "fetchDiverged";
  /** Those of the fetch. */
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  /** The last entry of the leader's log that the follower may share: its term, and where that term ends. */
  readonly divergingTerm: Term;
  readonly endIndex: LogIndex;
  /** The leader's commit index and its latest round. */
  readonly commit: LogIndex;
  readonly round: number;
};

/** Pull: the sender's term and its leader, for a board that fetched from the wrong one, or that leads an earlier term. */
export type Redirect = MessageHeader & { readonly type: "redirect"; readonly leader: MemberId | null };

/** The leader asks a follower to campaign immediately (§3.10). */
export type TimeoutNow = MessageHeader & { readonly type: "timeoutNow" };

/** A follower requests a read index from its leader. `read` is the follower's own number for it (§6.4, end). */
export type ReadIndexRequest = MessageHeader & { readonly type: "readIndex"; readonly read: number };
/** The index that the follower must apply before it answers the read; `null` if the receiver does not lead. */
export type ReadIndexReply = MessageHeader & {
  readonly type: "readIndexReply";
  readonly read: number;
  readonly index: LogIndex | null;
};

/** The messages that only push uses. */
export type PushMessage = Append | AppendAccepted | AppendRejected | Heartbeat | HeartbeatReply | SnapshotReply;

/** The messages that only pull uses. */
export type PullMessage = Announcement | Fetch | FetchReply | FetchDiverged | Redirect;

/** All consensus messages between boards. */
export type Message =
  VoteRequest | VoteReply | PushMessage | PullMessage | SnapshotPart | TimeoutNow | ReadIndexRequest | ReadIndexReply;

/** The core's only source of randomness, injected and seeded per board. */
export type Random = {
  /** A uniformly distributed whole number, at least `min` and less than `max`. */
  between(min: number, max: number): number;
};

/** A member's role (§3.3). A pre-candidate asks whether it would win an election (§9.6). */
export type RoleName = "follower" | "preCandidate" | "candidate" | "leader";

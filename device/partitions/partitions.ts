/** The interface of all replicas on one board. Times are microseconds on the board's monotonic clock. */

import type { Json } from "../json.ts";
import type { Heartbeat, TopicId, TopicsCommand, TopicsView } from "../machine/topics/index.ts";
import type { SetAside } from "../storage/disk.ts";
import type { Logs } from "./log/index.ts";

/**
 * A board's replicas during one boot, as a state machine. Each `done` is called exactly once: within the call, or from a
 * later input or disk completion. It must only record the result, and not call these methods.
 */
export interface Partitions {
  /** A client has sent a request. The first call in a cluster makes all boards register; nothing is logged before. */
  use(): void;

  /** Whether `produce` would fail with `busy`. If so, hold the request, and ask again after a later `drain`. */
  isBusy(at: PartitionId): boolean;
  /** Appends one batch that the gateway has checked. With `acks` 0, `done` is called at once. */
  produce(request: Produce, nowUs: number, done: (result: Outcome<Produced>) => void): void;
  /** The committed range. It fails while an earlier leader may have shown a higher watermark (KIP-207). */
  offsets(at: PartitionId): Outcome<Offsets>;
  /** The range that consumers may read: that of `offsets`, or as much of it as a new leader knows to be committed. */
  readable(at: PartitionId): Outcome<Offsets>;
  /** Reads whole batches below the high watermark: at most `bytesMax`, or one larger batch. Never waits for records. */
  read(at: PartitionId, offset: number, bytesMax: number, done: (result: Outcome<Batches>) => void): void;
  /** Finds the first record below the high watermark with at least this timestamp. */
  findTime(at: PartitionId, timestampMs: number, done: (result: Outcome<Found>) => void): void;
  /** See `Log.endOfEpoch`. */
  endOfEpoch(at: PartitionId, epoch: number): Outcome<{ readonly epoch: number; readonly endOffset: number }>;
  /** Raises the start of the log on all in-sync replicas. The offset -1 is the high watermark. */
  deleteRecords(
    request: DeleteRecords,
    nowUs: number,
    done: (result: Outcome<{ readonly startOffset: number }>) => void,
  ): void;
  /** The state of this board's replica, for checks and displays; `null` if it has none. */
  describe(at: PartitionId): ReplicaState | null;
  /** The records that new replicas have yet to copy from this board. */
  recordsToMove(): number;
  /** The partitions of which this board is known to have lost records, as `orders/0`. */
  damagedPartitions(): readonly string[];

  /** Handles a message from the partitions of the board `from`. Malformed ones are dropped. */
  message(from: string, message: PartitionsMessage, nowUs: number): void;
  /** When `drain` must next be called at the latest. */
  nextWakeUs(): number;
  /**
   * Follows the metadata, handles deadlines, starts flushes, and returns the effects since the last call. Call it at
   * the end of each turn with an input, an applied entry of `topics`, or a completed disk operation.
   */
  drain(nowUs: number): PartitionsEffects;
}

/** What a board provides to its partitions. */
export type PartitionsHost = {
  /** This board's name, as other boards address it. */
  readonly board: string;
  /** Different after each start, such as the gateway's client name. At most 200 characters. */
  readonly boot: string;
  /** Identifies the folder of `logs`. It must change whenever the logs are discarded or the disk is replaced. */
  readonly disk: string;
  readonly logs: Logs;
  readonly setAside: SetAside;
  /** This board's current machine `topics`; `undefined` while its disk is being read. */
  readonly topics: () => TopicsView | undefined;
  /** The names of the cluster's boards, as far as they are known. */
  readonly members: () => readonly string[];
  /** The factor for the times of `ReplicationSettings`: see `slownessOf`. By default 1. */
  readonly slowness?: number;
  readonly wallMs: () => number;
  readonly warn: (message: string, details: Readonly<Record<string, string>>) => void;
};

/** What the board must do for its partitions. */
export type PartitionsEffects = {
  /** To other boards. They may be lost, but must not be repeated or overtake each other. */
  readonly messages: readonly (PartitionsMessage & {
    readonly to: string;
    /** Returns the CRC-32C of a body without reading all of it. */
    readonly bodyChecksum?: (body: Uint8Array) => number;
  })[];
  /** For the machine `topics`. Their results are not needed, and they may be dropped: they are repeated until applied. */
  readonly commands: readonly TopicsCommand[];
  /** A query for the machine `topics`, to be sent to Raft's leader at once. Its result is not needed. */
  readonly heartbeat: Heartbeat | null;
  /** The partitions whose parked reads must be tried again: the high watermark has moved, or the leadership has ended. */
  readonly changed: readonly PartitionId[];
};

/** A message between boards. Its header has the key `fetch` or `fetched`. */
export type PartitionsMessage = { readonly header: Json; readonly body: Uint8Array };

/** A partition, and the leader epoch that the client expects, if it has named one other than -1. */
export type PartitionId = { readonly topic: TopicId; readonly partition: number; readonly leaderEpoch?: number };

/** `acks` -1 is "all". */
export type Produce = PartitionId & {
  readonly batch: Uint8Array;
  readonly acks: 0 | 1 | -1;
  /** See `Log.checkSequence`. */
  readonly isFromZero?: boolean;
  readonly timeoutMs: number;
};

/** A request to delete the records below `offset`. */
export type DeleteRecords = PartitionId & { readonly offset: number; readonly timeoutMs: number };

/** A result, or the reason for the failure. */
export type Outcome<Value> = ({ readonly error: null } & Value) | { readonly error: PartitionError };

/** Each comment is Kafka's error code. */
export type PartitionError =
  | "offsetOutOfRange" // 1
  | "unknownPartition" // 3
  | "leaderNotAvailable" // 5: a new leader does not know the high watermark yet (KIP-207)
  | "notLeader" // 6
  | "timedOut" // 7
  | "busy" // 7, but nothing was written
  | "tooLarge" // 10
  | "notEnoughReplicas" // 19
  | "notEnoughReplicasAfterAppend" // 20
  | "outOfOrderSequence" // 45
  | "invalidProducerEpoch" // 47
  | "storage" // 56
  | "fencedLeaderEpoch" // 74
  | "unknownLeaderEpoch"; // 75

/** The offset of a batch's first record. A repeated batch has that of its original, and its time: -1 if that is unknown. */
export type Produced = {
  readonly baseOffset: number;
  readonly startOffset: number;
  readonly originalTimestamp?: number;
};

/** Consumers may read from `startOffset` to below `highWatermark`. */
export type Offsets = { readonly startOffset: number; readonly highWatermark: number; readonly leaderEpoch: number };

/** The batches must not be changed. */
export type Batches = Offsets & { readonly batches: readonly Uint8Array[] };

/** `null`: all records are older. */
export type Found = {
  readonly found: { readonly offset: number; readonly timestampMs: number; readonly leaderEpoch: number } | null;
};

/** What one board has of a partition. */
export type ReplicaState = Offsets & {
  /** A leader has none while it waits for another replica to confirm its log, or hands over to a better one. */
  readonly role: "leader" | "follower" | "none";
  readonly endOffset: number;
  readonly durableOffset: number;
  /** The leader epoch of the last batch; -1 if there is none. */
  readonly lastEpoch: number;
};

/** The event log's metadata. All values are immutable, so a changed one is a new object. */

import type { TopicSettings } from "./settings.ts";

/** The number by which Kafka's clients know a board, from 1. It never changes. */
export type BoardNumber = number;

/** The index of the entry that created a topic. A new topic of the same name has another id. */
export type TopicId = number;

/** A board that may hold replicas: Kafka's broker. */
export type Board = {
  readonly name: string;
  readonly number: BoardNumber;
  /** Kafka's broker epoch: the index of the entry that last registered the board, or 0 if none has. */
  readonly epoch: number;
  /** A fenced board leads nothing and is in no ISR. It must register again. */
  readonly isFenced: boolean;
  /** Present from its removal from the cluster until it registers again. Other boards take over its replicas. */
  readonly isRemoved?: true;
  /** Present from the command `drain` until its removal, or `undrain`. It serves while other boards take over its replicas. */
  readonly isDraining?: true;
  /** Identifies the process that registered last. */
  readonly boot: string;
  /** Identifies the disk of that process. */
  readonly disk: string;
  /** The silence after which the board is fenced. */
  readonly timeoutMs: number;
};

/** A topic. A partition's number is its place in `partitions`. */
export type Topic = {
  readonly id: TopicId;
  readonly name: string;
  readonly settings: TopicSettings;
  /** The settings that clients have set. Absent if there are none. */
  readonly declared?: Declared;
  /** The replicas that each partition should have. Format 8: absent until a board leaves, or a restore has too few. */
  readonly replicationFactor?: number;
  readonly partitions: readonly Partition[];
};

/** Settings as clients wrote them, under Kafka's names. They are only read back: `TopicSettings` has their effect. */
export type Declared = Readonly<Record<string, string>>;

/** What distinguishes a cluster from all others. One that began with format 3 has none. */
export type Identity = {
  /** A random number below 2^52. */
  readonly cluster: number;
  /** The index of the entry that last deleted a topic; 0 if none has. */
  readonly lastDeletion: number;
};

/** The replicas of a partition, and their roles. */
export type Partition = {
  /** In the order of preference for elections. During a reassignment, it has the old replicas and the new. */
  readonly replicas: readonly BoardNumber[];
  /** A member of the ISR; `null` if that is empty. */
  readonly leader: BoardNumber | null;
  /** Rises with each change of `leader`, and when the replica of a running board is dropped. */
  readonly leaderEpoch: number;
  /** Rises with each change of the partition, and with each request of its leader. */
  readonly partitionEpoch: number;
  /** The in-sync replicas. Each has all records below the high watermark. */
  readonly isr: readonly BoardNumber[];
  /** The eligible leaders (KIP-966): not in sync, but they have those records too. Empty once a leader has a sufficient ISR. */
  readonly elr: readonly BoardNumber[];
  /** The latest leader, which may lead again if ISR and ELR are empty; `null` once it has lost its disk. */
  readonly lastLeader: BoardNumber | null;
  /** Present from a change of the wanted boards until the leader completes it. */
  readonly reassignment?: Reassignment;
};

/** The replicas that are new, and those that will be dropped. A new one that is no longer wanted is in both lists. */
export type Reassignment = { readonly adding: readonly BoardNumber[]; readonly removing: readonly BoardNumber[] };

/** The metadata on one board, for reading. */
export interface TopicsView {
  /** Rises with each change of this object. 0 while the event log is unused. */
  readonly revision: number;
  /** In the order of their numbers. */
  readonly boards: readonly Board[];
  board(number: BoardNumber): Board | undefined;
  boardNamed(name: string): Board | undefined;
  /** In the order of their ids. */
  topics(): Iterable<Topic>;
  topic(id: TopicId): Topic | undefined;
  topicNamed(name: string): Topic | undefined;
}

/** The limits of one cluster. `partitions` counts those of all topics together. */
export const topicsLimits = { boards: 64, topics: 256, partitions: 1_024, replicas: 7, nameLength: 249 } as const;

/** The limits of a topic's declared settings. */
export const declaredLimits = { count: 48, nameLength: 64, valueLength: 1_000 } as const;

/** The smallest ISR with which the high watermark advances. As in Kafka, it is at most the number of replicas. */
export function minIsrOf({ minIsr }: TopicSettings, partition: Partition): number {
  // A single replica must stay writable while its successor copies it.
  return Math.min(minIsr, originalReplicas(partition).length);
}

/** The replicas without those that a reassignment is adding. */
export function originalReplicas({ replicas, reassignment }: Partition): readonly BoardNumber[] {
  return reassignment === undefined ? replicas : replicas.filter((board) => !reassignment.adding.includes(board));
}

/** The replicas that are left when a reassignment is complete. */
export function targetReplicas({ replicas, reassignment }: Partition): readonly BoardNumber[] {
  return reassignment === undefined ? replicas : replicas.filter((board) => !reassignment.removing.includes(board));
}

/** The replicas that each partition of a topic has if there are enough boards. */
export function replicationFactorOf({ replicationFactor, partitions }: Topic): number {
  return replicationFactor ?? partitions[0]?.replicas.length ?? 0;
}

/** Whether a board may keep its replicas, and get new ones. */
export function isStaying({ isRemoved, isDraining }: Board): boolean {
  return !isRemoved && !isDraining;
}

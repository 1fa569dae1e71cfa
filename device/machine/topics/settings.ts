/** The settings of a topic. */

import { isCount, isObject, type Json } from "../../json.ts";

/** Each comment begins with Kafka's name for the setting, if it has one. */
export type TopicSettings = {
  /** `min.insync.replicas` */
  readonly minIsr: number;
  /** `unclean.leader.election.enable`: any replica may lead if no complete one is available. */
  readonly uncleanElections: boolean;
  /** Whether partitions keep an ELR (KIP-966). */
  readonly eligibleLeaders: boolean;
  /** `flush.messages=1`: a record counts towards the high watermark only when it is durable. */
  readonly flushFirst: boolean;
  /** `cleanup.policy` */
  readonly cleanup: "delete" | "compact" | "compact,delete";
  /** `retention.ms`; -1 is no limit. */
  readonly retentionMs: number;
  /** `retention.bytes`, for each partition; -1 is no limit. */
  readonly retentionBytes: number;
  /** `delete.retention.ms`: how long compaction keeps a tombstone. */
  readonly tombstoneMs: number;
  /** `min.cleanable.dirty.ratio` */
  readonly dirtyRatio: number;
  /** `min.compaction.lag.ms` */
  readonly compactionLagMsMin: number;
  /** `max.compaction.lag.ms`; the largest safe integer is no limit. */
  readonly compactionLagMsMax: number;
  /** `message.timestamp.type=LogAppendTime`: the leader's clock replaces the producer's timestamps. */
  readonly logAppendTime: boolean;
  /** `segment.bytes` */
  readonly segmentBytes: number;
  /** `segment.ms` */
  readonly segmentMs: number;
  /** `max.message.bytes` */
  readonly batchBytesMax: number;
};

const dayMs = 86_400_000;

/** With these, no record that `acks=all` has acknowledged is lost. They are a stored format: commands omit them. */
export const defaultTopicSettings: TopicSettings = {
  minIsr: 2,
  uncleanElections: false,
  eligibleLeaders: true,
  flushFirst: true,
  cleanup: "delete",
  retentionMs: 7 * dayMs,
  retentionBytes: -1,
  tombstoneMs: dayMs,
  dirtyRatio: 0.5,
  compactionLagMsMin: 0,
  compactionLagMsMax: Number.MAX_SAFE_INTEGER,
  logAppendTime: false,
  segmentBytes: 16 * 1_048_576,
  segmentMs: 7 * dayMs,
  batchBytesMax: 1_048_588,
};

type Range = { readonly expected: string; has(value: Json): boolean };

const flag: Range = { expected: "true or false", has: (value) => typeof value === "boolean" };
const limit: Range = { expected: "a whole number, or -1 for no limit", has: (value) => value === -1 || isCount(value) };

function between(min: number, max: number = Number.MAX_SAFE_INTEGER): Range {
  const expected = `a whole number from ${min}${max === Number.MAX_SAFE_INTEGER ? "" : ` to ${max}`}`;
  return { expected, has: (value) => isCount(value) && value >= min && value <= max };
}

const ranges: ReadonlyMap<string, Range> = new Map(
  Object.entries({
    minIsr: between(1),
    uncleanElections: flag,
    eligibleLeaders: flag,
    flushFirst: flag,
    cleanup: {
      expected: '"delete", "compact" or "compact,delete"',
      has: (value) => value === "delete" || value === "compact" || value === "compact,delete",
    },
    retentionMs: limit,
    retentionBytes: limit,
    tombstoneMs: between(0),
    dirtyRatio: {
      expected: "a number from 0 to 1",
      has: (value) => typeof value === "number" && value >= 0 && value <= 1,
    },
    compactionLagMsMin: between(0),
    compactionLagMsMax: between(1),
    logAppendTime: flag,
    segmentBytes: between(1, 2_147_483_647),
    segmentMs: between(1),
    batchBytesMax: between(0, defaultTopicSettings.batchBytesMax),
  } satisfies Record<keyof TopicSettings, Range>),
);

/** Returns what is wrong with some of a topic's settings, or `null`. */
export function checkSettings(settings: Json | undefined): string | null {
  if (!isObject(settings)) return "The settings of a topic must be an object.";
  for (const [key, value] of Object.entries(settings)) {
    const range = ranges.get(key);
    if (range === undefined) return `A topic has only these settings: ${[...ranges.keys()].join(", ")}.`;
    if (!range.has(value)) return `The setting ${key} must be ${range.expected}.`;
  }
  return null;
}

/** A topic's settings under Kafka's names, as text. */

import type { Json } from "../../../json.ts";
import { checkSettings, defaultTopicSettings, type TopicSettings } from "../../../machine/topics/index.ts";
import { errors } from "../codec/index.ts";
import type { KafkaSettings } from "../settings.ts";
import type { Failure } from "./commands.ts";

/** A setting as clients see it. `source` 1 is the topic, 4 the board's file, 5 the default. */
export type Config = {
  readonly name: string;
  readonly value: string;
  readonly isReadOnly: boolean;
  readonly source: 1 | 4 | 5;
};

const keysByName: ReadonlyMap<string, keyof TopicSettings> = new Map([
  ["cleanup.policy", "cleanup"],
  ["delete.retention.ms", "tombstoneMs"],
  ["eligible.leader.replicas.enable", "eligibleLeaders"],
  ["flush.messages", "flushFirst"],
  ["max.message.bytes", "batchBytesMax"],
  ["min.insync.replicas", "minIsr"],
  ["retention.bytes", "retentionBytes"],
  ["retention.ms", "retentionMs"],
  ["segment.bytes", "segmentBytes"],
  ["segment.ms", "segmentMs"],
  ["unclean.leader.election.enable", "uncleanElections"],
]);

/** Kafka's settings that have only one value here. Applications often state them. */
const fixed: ReadonlyMap<string, string> = new Map([
  ["compression.type", "producer"],
  ["message.timestamp.type", "CreateTime"],
  ["min.cleanable.dirty.ratio", "0.5"],
  ["min.compaction.lag.ms", "0"],
]);

/** Kafka's default for `flush.messages`. */
const never = "9223372036854775807";

/** Parses a client's settings. `null` as a value selects the default. */
export function parseConfigs(
  configs: readonly { readonly name: string; readonly value: string | null }[],
): Partial<TopicSettings> | Failure {
  const settings: Record<string, Json> = {};
  const invalid = (message: string): Failure => ({ error: errors.invalidConfig, message });
  for (const { name, value } of configs) {
    const key = keysByName.get(name);
    const only = fixed.get(name);
    if (key === undefined && only === undefined) {
      const known = [...keysByName.keys()].join(", ");
      return invalid(`The setting ${JSON.stringify(name.slice(0, 80))} is not supported. Use: ${known}.`);
    }
    if (value === null || value === only) continue;
    if (key === undefined) return invalid(`The setting ${name} can only be ${only}.`);
    const parsed = parseValue(key, value.trim().toLowerCase());
    const problem = checkSettings({ [key]: parsed });
    if (problem !== null && key === "flushFirst") return invalid(`The setting ${name} must be a whole number from 1.`);
    if (problem !== null) return invalid(problem.replace(key, name));
    settings[key] = parsed;
  }
  return settings as Partial<TopicSettings>;
}

/** All settings of a topic. */
export function topicConfigs(settings: TopicSettings): readonly Config[] {
  return [
    ...Array.from(keysByName, ([name, key]): Config => {
      const value = key === "flushFirst" ? (settings[key] ? "1" : never) : String(settings[key]);
      return { name, value, isReadOnly: false, source: settings[key] === defaultTopicSettings[key] ? 5 : 1 };
    }),
    ...Array.from(fixed, ([name, value]): Config => ({ name, value, isReadOnly: true, source: 5 })),
  ];
}

/** The settings of a board. Clients cannot change them. */
export function boardConfigs({ autoCreateTopics, partitions, replicas }: KafkaSettings): readonly Config[] {
  return Object.entries({
    "auto.create.topics.enable": autoCreateTopics,
    "default.replication.factor": replicas,
    "log.retention.ms": defaultTopicSettings.retentionMs,
    "message.max.bytes": defaultTopicSettings.batchBytesMax,
    "min.insync.replicas": defaultTopicSettings.minIsr,
    "num.partitions": partitions,
  }).map(([name, value]) => ({ name, value: String(value), isReadOnly: true, source: 4 }));
}

/** Text that fits no type stays text, which the machine's check then rejects. */
function parseValue(key: keyof TopicSettings, text: string): Json {
  // Kafka's users write the largest int64 for "no limit".
  const number = /^-?\d{1,19}$/.test(text) ? Math.min(Number(text), Number.MAX_SAFE_INTEGER) : null;
  if (key === "flushFirst") return number !== null && number >= 1 ? number === 1 : text;
  if (key === "cleanup") return [...new Set(text.split(",").map((word) => word.trim()))].sort().join(",");
  return number ?? (text === "true" || text === "false" ? text === "true" : text);
}

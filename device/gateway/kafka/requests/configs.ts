/** A topic's settings under Kafka's names, as text. */

import type { Json } from "../../../json.ts";
import {
  checkSettings,
  type DeclaredChanges,
  declaredLimits,
  defaultTopicSettings,
  type Topic,
  type TopicSettings,
} from "../../../machine/topics/index.ts";
import { errors } from "../codec/index.ts";
import type { KafkaSettings } from "../settings.ts";
import type { Failure } from "./commands.ts";
import type { Context } from "./context.ts";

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
  ["max.compaction.lag.ms", "compactionLagMsMax"],
  ["max.message.bytes", "batchBytesMax"],
  ["message.timestamp.type", "logAppendTime"],
  ["min.cleanable.dirty.ratio", "dirtyRatio"],
  ["min.compaction.lag.ms", "compactionLagMsMin"],
  ["min.insync.replicas", "minIsr"],
  ["retention.bytes", "retentionBytes"],
  ["retention.ms", "retentionMs"],
  ["segment.bytes", "segmentBytes"],
  ["segment.ms", "segmentMs"],
  ["unclean.leader.election.enable", "uncleanElections"],
]);

/** Kafka's number for "no limit": the largest int64. */
const never = "9223372036854775807";

/** Kafka's settings that have only one value here. Another one would change what clients observe, so it is refused. */
const fixed: ReadonlyMap<string, string> = new Map([
  ["message.timestamp.after.max.ms", never],
  ["message.timestamp.before.max.ms", never],
  ["message.timestamp.difference.max.ms", never],
  ["remote.storage.enable", "false"],
]);

/** These only tune how Kafka stores records, so any value is accepted. Batches stay as their producer compressed them. */
const ignored: ReadonlySet<string> = new Set([
  "compression.gzip.level",
  "compression.lz4.level",
  "compression.type",
  "compression.zstd.level",
  "file.delete.delay.ms",
  "flush.ms",
  "follower.replication.throttled.replicas",
  "index.interval.bytes",
  "leader.replication.throttled.replicas",
  "local.retention.bytes",
  "local.retention.ms",
  "message.downconversion.enable",
  "message.format.version",
  "preallocate",
  "segment.index.bytes",
  "segment.jitter.ms",
]);

const operations = { set: 0, restore: 1, add: 2, remove: 3 };

/** A client's wish for one setting. `null` as a value selects the default. */
type Change = { readonly name: string; readonly value: string | null; readonly operation?: number };

/** Parses a client's changes. Those that add to a list or remove from it start from the value in `topic`. */
export function parseConfigs(
  { host }: Pick<Context, "host">,
  changes: readonly Change[],
  topic: Pick<Topic, "settings" | "declared">,
): { readonly settings: Partial<TopicSettings>; readonly declared?: DeclaredChanges } | Failure {
  const settings: Record<string, Json> = {};
  const declared: Record<string, string | null> = {};
  const cleanup = topicConfigs(topic.settings, topic.declared).find(({ name }) => name === "cleanup.policy")?.value;
  for (const change of changes) {
    const { name } = change;
    const key = keysByName.get(name);
    const text = textAfter(change, cleanup ?? "");
    if (typeof text === "object" && text !== null) return text;
    declared[name] = text;
    if (key !== undefined) {
      const value = text === null ? defaultTopicSettings[key] : parseValue(key, text);
      const problem = checkSettings({ [key]: value });
      if (problem !== null) return invalid(explain(problem, key, name));
      settings[key] = value;
    } else if (fixed.has(name)) {
      if (text !== null && text.toLowerCase() !== fixed.get(name)) {
        host.onLack?.(`the Kafka topic setting ${name}`);
        return invalid(`The setting ${name} can only be ${fixed.get(name)}.`);
      }
    } else if (!ignored.has(name)) {
      const known = [...keysByName.keys()].join(", ");
      host.onLack?.(`the Kafka topic setting ${JSON.stringify(name.slice(0, 80))}`, true);
      return invalid(`The setting ${JSON.stringify(name.slice(0, 80))} is not supported. Use: ${known}.`);
    } else if (text !== null && text !== "producer") {
      host.warn("ignored a topic's setting that has no effect here", { setting: name });
    }
  }
  const parsed = { settings: settings as Partial<TopicSettings> };
  return changes.length > 0 ? { ...parsed, declared } : parsed;
}

/** All settings of a topic that have an effect, and the others that clients have set. */
export function topicConfigs(settings: TopicSettings, declared: DeclaredChanges = {}): readonly Config[] {
  const configs = new Map<string, Config>();
  for (const [name, key] of keysByName) {
    const source = settings[key] === defaultTopicSettings[key] ? 5 : 1;
    configs.set(name, { name, value: formatValue(key, settings[key]), isReadOnly: false, source });
  }
  configs.set("compression.type", { name: "compression.type", value: "producer", isReadOnly: true, source: 5 });
  for (const [name, value] of Object.entries(declared)) {
    const key = keysByName.get(name);
    // A command of format 3 changes a setting without its declaration.
    const isCurrent = value !== null && (key === undefined || parseValue(key, value) === settings[key]);
    if (isCurrent) configs.set(name, { name, value, isReadOnly: false, source: 1 });
  }
  return [...configs.values()];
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

/** The value of a setting after a change. `cleanup` is the current policy. */
function textAfter({ name, value, operation = operations.set }: Change, cleanup: string): string | null | Failure {
  if (operation === operations.restore) return null;
  if ((value?.length ?? 0) > declaredLimits.valueLength) {
    return invalid(`The value of a setting may have ${declaredLimits.valueLength} characters.`);
  }
  if (operation === operations.set) return value === null ? null : wordsOf(value).join();
  if (name !== "cleanup.policy" || (operation !== operations.add && operation !== operations.remove)) {
    return invalid("Set or delete this setting. Only cleanup.policy is a list, to append to or subtract from.");
  }
  const [words, given] = [wordsOf(cleanup.toLowerCase()), wordsOf(value?.toLowerCase() ?? "")];
  if (operation === operations.add) return [...new Set([...words, ...given])].join();
  return words.filter((word) => !given.includes(word)).join();
}

/** Text that fits no type stays text, which the machine's check then rejects. */
function parseValue(key: keyof TopicSettings, written: string): Json {
  const text = written.toLowerCase();
  // As in Kafka, only the ratio may have decimals: `60.000` milliseconds would be read as 60.
  const isNumber = (key === "dirtyRatio" ? /^-?(?:\d{1,19}(?:\.\d*)?|\.\d+)(?:e-?\d{1,2})?$/ : /^-?\d{1,19}$/).test(
    text,
  );
  const number = isNumber ? Math.min(Number(text), Number.MAX_SAFE_INTEGER) : null;
  if (key === "flushFirst") return number !== null && number >= 1 ? number === 1 : text;
  if (key === "logAppendTime") return text === "logappendtime" || (text === "createtime" ? false : text);
  if (key === "cleanup") return [...new Set(wordsOf(text))].sort().join();
  return number ?? (text === "true" || text === "false" ? text === "true" : text);
}

function formatValue(key: keyof TopicSettings, value: TopicSettings[keyof TopicSettings]): string {
  if (key === "flushFirst") return value ? "1" : never;
  if (key === "logAppendTime") return value ? "LogAppendTime" : "CreateTime";
  return value === Number.MAX_SAFE_INTEGER ? never : String(value);
}

/** Puts the machine's message into Kafka's terms. */
function explain(problem: string, key: keyof TopicSettings, name: string): string {
  if (key === "flushFirst") return `The setting ${name} must be a whole number from 1.`;
  if (key === "logAppendTime") return `The setting ${name} must be CreateTime or LogAppendTime.`;
  return problem.replace(key, name);
}

function wordsOf(list: string): readonly string[] {
  return list.split(",").map((word) => word.trim());
}

function invalid(message: string): Failure {
  return { error: errors.invalidConfig, message };
}

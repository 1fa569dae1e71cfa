/** The words of Kafka, Redis and ZooKeeper that have a counterpart here. Only messages use them, so files keep one word for each thing. */

import { plainWord } from "./words.ts";

/** Each key of an experiment's `workload`, with its foreign names. */
const workloadKeys = {
  acks: "request.required.acks",
  clients: "producers",
  commitEvery: "auto.commit.interval.ms",
  consumerSession: "session session.timeout session.timeout.ms",
  eligibleLeaders: "elr eligible.leader.replicas.enable eligible.leader.replicas.version",
  flushFirst: "fsync flush.messages log.flush.interval.messages",
  idempotent: "idempotence enable.idempotence",
  minIsr: "min.insync.replicas",
  retryAfter: "retry.backoff.ms",
  session: "session.timeout session.timeout.ms",
  timeout: "delivery.timeout.ms request.timeout.ms",
  uncleanElections: "unclean.leader.election unclean.leader.election.enable",
  waitEvery: "wait min-replicas-to-write",
};

const otherKeys = {
  addresses: "advertised.listeners",
  autoCreateTopics: "auto.create.topics.enable",
  between: "replica-serve-stale-data slave-serve-stale-data",
  eviction: "maxmemory-policy eviction-policy",
  host: "bind clientPortAddress",
  kafka: "event-log",
  lagMax: "max-lag min-replicas-max-lag min-slaves-max-lag",
  maxmemoryMegabytes: "maxmemory maxmemory-mb",
  partitions: "num.partitions partition-count",
  port: "clientPort",
  redis: "cache valkey",
  replicas: "replication.factor default.replication.factor",
  replication: "kraft",
  sessionMs: "down-after-milliseconds cluster-node-timeout",
  zookeeper: "zk coordination",
};

/** The words of our own guides and options, and of everyday speech, for keys that have another name. */
const nearKeys = {
  address: "host hostname ip",
  boards: "nodes pis servers hosts members peers",
  brokers: "mqtt mosquitto",
  cables: "links wires connections",
  cutters: "relays",
  data: "data-dir data-folder storage",
  duration: "time time-limit length",
  expect: "expectations promises checks assert",
  faults: "nemesis failures events schedule steps",
  for: "duration",
  keys: "tls ssl certificates",
  memoryLimit: "memory",
  nodes: "node-count",
  operationsPerSecond: "rate ops",
  powerSources: "power",
  protocols: "ports services gateways",
  timing: "timeouts",
};

const values = {
  0: "none",
  1: "leader",
  all: "-1",
  "allkeys-lru": "lru allkeys-lfu allkeys-random",
  "best-effort": "async asynchronous",
  cache: "redis valkey",
  "cache-leader": "master primary redis-leader",
  "event-log": "kafka",
  leader: "controller",
  majority: "sync synchronous quorum",
  noeviction: "none",
  "partition-leader": "kafka-leader",
  pull: "kraft kafka fetch",
  push: "raft etcd",
  "volatile-lru": "volatile-lfu volatile-random volatile-ttl",
};

const topicSetting = /^(log)?(retention|segment|cleanuppolicy|mininsync|uncleanleader|maxmessagebytes|messagemaxbytes)/;

/** Our keys for a foreign one in any letter case and with any separators, and then the word itself. */
export function keysMeantBy(typed: string): readonly string[] {
  return [...lookUp(typed, { ...workloadKeys, ...otherKeys }), typed];
}

/** The same for values. */
export function valuesMeantBy(typed: string): readonly string[] {
  return [...lookUp(typed, values), typed];
}

/** ` Did you mean "all"?` for `-1`, if `known` has the counterpart; otherwise "". */
export function counterpartAdvice(typed: string, known: readonly string[]): string {
  const own =
    lookUp(typed, { ...workloadKeys, ...otherKeys, ...nearKeys, ...values }).find((word) => known.includes(word)) ??
    known.find((word) => differInUnit(word, typed));
  return own === undefined ? "" : ` Did you mean "${own}"?`;
}

/** Sentences, each after a space, for a key that belongs to a topic or to an experiment's clients; otherwise "". */
export function elsewhereAdvice(key: string): string {
  const own = keysMeantBy(key).find((word) => Object.hasOwn(workloadKeys, word));
  const ofTopic = topicSetting.test(lettersOf(key))
    ? ' Topics get it from "adrift topics create TOPIC --config NAME=VALUE".'
    : "";
  return ofTopic + (own === undefined ? "" : ` An experiment has it as "${own}" under "workload".`);
}

/** Whether two keys differ only in the unit at their end, as `quota`, `quotaMiB` and `quotaMegabytes` do. */
function differInUnit(one: string, other: string): boolean {
  const stemOf = (key: string) => lettersOf(key).replace(/(ms|sec(ond)?s?|[mg]i?b|(mega)?bytes|mbps|percent)$/, "");
  return lettersOf(one) !== lettersOf(other) && stemOf(one) === stemOf(other);
}

function lookUp(typed: string, table: Readonly<Record<string, string>>): readonly string[] {
  const letters = lettersOf(typed);
  return Object.entries(table)
    .filter(([, foreign]) => foreign.split(" ").some((word) => lettersOf(word) === letters))
    .map(([own]) => own);
}

function lettersOf(word: string): string {
  return plainWord(word).replaceAll(/(?<=[a-z])[-_. ]/g, "");
}

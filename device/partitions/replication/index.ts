/** Replication as in Kafka: followers fetch from a leader, whose in-sync replicas define the high watermark. */

export { BoardPartitions } from "./board-partitions.ts";
export { type FetchPart, parseHeader } from "./messages.ts";
export { nameOf } from "./replica.ts";
export { type ReplicationRules, replicationRules } from "./rules.ts";
export { defaultReplicationSettings, type ReplicationSettings, responseBytesMax, slownessOf } from "./settings.ts";

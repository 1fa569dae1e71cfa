/** The partitions of the event log: all replicas of one board. */

export * from "./partitions.ts";
export * from "./replication/index.ts";

/** The times and limits of replication. */

import { boardTimeoutMsMax } from "../../machine/topics/index.ts";
import { type ReplicationRules, replicationRules } from "./rules.ts";

/** What a bench may change. */
export type ReplicationSettings = {
  /** The silence after which the controller fences this board: a little more than the longest election timeout. */
  readonly boardTimeoutMs: number;
  /** Kafka's `replica.lag.time.max.ms`: a follower leaves the ISR if it has not caught up for this long. */
  readonly lagMaxMs: number;
  /** How often each log does its retention, compaction and retries. */
  readonly maintenanceMs: number;
  readonly rules: ReplicationRules;
};

/** With these, a partition has a new leader within 2 s of a cut, even if Raft must elect one first. */
export const defaultReplicationSettings: ReplicationSettings = {
  boardTimeoutMs: 700,
  lagMaxMs: 3_000,
  maintenanceMs: 1_000,
  rules: replicationRules,
};

/** How much slower than the default a cluster's timing is; at least 1. */
export function slownessOf(electionTimeoutMaxUs: number): number {
  return Math.max(1, electionTimeoutMaxUs / 600_000);
}

/** The settings for a cluster with slower timing. */
export function slowed(settings: ReplicationSettings, slowness: number): ReplicationSettings {
  const boardTimeoutMs = Math.min(Math.round(settings.boardTimeoutMs * slowness), boardTimeoutMsMax);
  return { ...settings, boardTimeoutMs, lagMaxMs: Math.round(settings.lagMaxMs * slowness) };
}

/** How often a board sends a heartbeat, repeats unanswered fetches and checks deadlines. */
export const tickUs = 150_000;

/** A command that has had no effect after this time is sent again. */
export const commandRepeatUs = 450_000;

/** The batches in one response, unless it has a single larger one. */
export const responseBytesMax = 256 * 1_024;

/** The requests that may wait for one partition's replicas. */
export const waitersMax = 4_096;

/** The requests to delete records that may wait for one partition's disk. */
export const deletionsMax = 16;

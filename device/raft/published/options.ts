/** The core's options, with those for whole snapshots. */

import * as core from "../index.ts";
import type { Loose } from "./types.ts";

/** The limits of whole snapshots. */
export type ChunkOptions = {
  /** The most bytes of a whole snapshot in one message. */
  readonly snapshotChunkBytes: number;
  /** The largest whole snapshot that a follower accepts, in bytes. */
  readonly snapshotBytesMax: number;
};

/** Settings of the core. Durations are in microseconds, sizes in bytes. Missing ones have their defaults. */
export type RaftOptions = Loose<
  core.RaftOptions,
  keyof ChunkOptions | "replication" | "batchIntervalUs" | "snapshotPartsInFlightMax" | "logBytesMax" | "applyBytesMax"
>;

/**
 * Settings for a wired LAN. Unlike on a board, the leader holds back no entries and the log shrinks only in `compact`: a host
 * with whole snapshots has no state to send for entries that the core would drop by itself.
 */
export const defaultRaftOptions: core.RaftOptions & ChunkOptions = {
  ...core.defaultRaftOptions,
  batchIntervalUs: 0,
  logBytesMax: Number.MAX_SAFE_INTEGER,
  snapshotChunkBytes: 64 * 1024,
  snapshotBytesMax: 256 * 1024 * 1024,
};

/** Returns what is wrong with these settings, or `null`. */
export function checkOptions(options: RaftOptions): string | null {
  try {
    core.assertOptions({ ...defaultRaftOptions, ...options });
    return null;
  } catch (error) {
    if (error instanceof RangeError) return String(error.cause);
    throw error;
  }
}

/** MQTT's keep-alive of a board's connections, and the speed that timeouts must allow for. */

import type { RaftOptions } from "../raft/options.ts";

/**
 * The keep-alive for Raft's timers. A ping may take half of it, which is about the shortest election timeout. So a stall
 * that causes no election ends no connection.
 */
export function keepAliveSecondsOf({ electionTimeoutMaxUs }: Pick<RaftOptions, "electionTimeoutMaxUs">): number {
  return Math.min(Math.ceil(electionTimeoutMaxUs / 1_000_000), secondsMax);
}

const secondsMax = 30;

/** The slowest link that a bench may have: 10 Mbit/s. */
export const slowestBytesPerMs = 1_250;

/** What a board has begun and not finished. In a healed cluster without requests, all of it ends. */

import { isJoint } from "./configuration.ts";
import type { State } from "./state.ts";

/** Counts of unfinished work; all 0 on a board at rest. */
export type Pending = {
  readonly saves: number;
  readonly uncommittedEntries: number;
  readonly uncommittedBytes: number;
  readonly reads: number;
  readonly leadershipTransfers: number;
  /** A configuration that is not committed, or a joint one that is left automatically. */
  readonly memberChanges: number;
  /** Snapshots that are being sent or received. */
  readonly snapshotTransfers: number;
  /** Appends, or answers to fetches, whose entries are not acknowledged. */
  readonly appendsInFlight: number;
  readonly bytesInFlight: number;
};

/** Counts the unfinished work of a board. */
export function pendingOf({ role, log, commitIndex, incoming, forwardedReads, replication }: State): Pending {
  const leadership = role.name === "leader" ? role : null;
  const followers = [...(leadership?.progress.values() ?? [])];
  const inFlight = followers.map((progress) => replication.unacknowledged(progress));
  const { configuration, configurationIndex } = log;
  return {
    saves: log.pendingSaves,
    uncommittedEntries: log.lastIndex - commitIndex,
    uncommittedBytes: leadership?.uncommittedBytes ?? 0,
    reads: forwardedReads.size + (leadership?.reads.length ?? 0),
    leadershipTransfers: leadership?.transfer ? 1 : 0,
    memberChanges: configurationIndex > commitIndex || (isJoint(configuration) && configuration.autoLeave) ? 1 : 0,
    snapshotTransfers:
      followers.filter(({ sending }) => sending.mode === "snapshot").length + Number(incoming !== null),
    appendsInFlight: inFlight.reduce((sum, { messages }) => sum + messages, 0),
    bytesInFlight: inFlight.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

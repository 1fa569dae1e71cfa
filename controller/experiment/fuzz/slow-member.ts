/** Draws the settings of a scenario that ends under load, with one slow member (`sim/checks/slow-member.ts`). */

import { defaultRaftOptions } from "../../../device/raft/index.ts";
import { hangTimeoutUs } from "../../../device/raft/options.ts";
import type { Random } from "../../../device/random.ts";
import type { Settings } from "./settings.ts";

const second = 1_000_000;
/** More would make a seed too expensive. */
const keysMax = 220;

/**
 * Adapts `settings`: short logs and small parts, so that the leader compacts several times during a transfer, and no
 * limit with which a correct member stays behind or a correct leader refuses the load.
 */
export function withSlowMember(random: Random, settings: Settings): Settings {
  const { workload, written, raft, network, disk, turnUs } = settings;
  const { quotaBytes, answerBytesMax, ...replica } = settings.replica;
  const { entryBytesMax, appendBytesMax, inFlightBytesMax, logBytesMax } = defaultRaftOptions;
  const appendEntriesMax = random.pick([8, 512]);
  const slowestUs = Math.min(100_000, Math.floor(raft.electionTimeoutMinUs / 4));
  const delayUs = random.between(Math.floor(slowestUs / 2), slowestUs);
  // With pull, a flushing follower may be silent for two and a half heartbeats.
  const heartbeatUs = Math.min(raft.heartbeatUs, Math.floor(raft.electionTimeoutMinUs / 3));
  // The longest time that the slow member needs to acknowledge an entry, if its disk is idle.
  const tripUs = delayUs + disk.flushUs[1] + 4 * (network.hopUsMax + turnUs);
  // With so many parts, a transfer outlasts the time after which a leader gives up on a follower without progress.
  const keys = Math.ceil((1.3 * hangTimeoutUs(raft)) / delayUs);
  const isLong = keys <= keysMax && random.fork("long").chance(1, 3);
  return {
    ...settings,
    workload: { ...workload, timeoutUs: Math.max(second, workload.timeoutUs) },
    written: { ...written, snapshotAfterEntries: random.between(8, 33), trailingEntries: random.pick([1, 5]) },
    raft: {
      ...raft,
      heartbeatUs,
      ...{ entryBytesMax, appendEntriesMax, appendBytesMax, inFlightBytesMax, logBytesMax },
      promotionLagEntriesMax: random.pick([1, 64]),
    },
    replica: { ...replica, sessions: {}, storage: { segmentBytesMax: 16 * 1024 }, snapshotPartBytes: 64 },
    slowMember: {
      delayUs,
      // Several commits overtake each of its saves, but it can take entries three times as fast as they come.
      writeEveryUs: Math.ceil(Math.max(delayUs / 3, (3 * tripUs) / appendEntriesMax)),
      lagUsMax: 4 * tripUs + raft.batchIntervalUs + heartbeatUs,
      withinUs: 20 * second + (isLong ? 300 + 3 * keys : 300) * tripUs,
      ...(isLong && { keys }),
    },
  };
}

/** The event log in a campaign: the random settings of its topic, its clients and its boards. */

import { kafka } from "../../../device/gateway/kafka/protocol.ts";
import { defaultTopicSettings, type TopicSettings } from "../../../device/machine/topics/index.ts";
import type { Random } from "../../../device/random.ts";
import type { Drawn } from "../service.ts";
import { eventLogFiles } from "./files.ts";
import type { EventLogSettings } from "./settings.ts";
import { type BoardSettings, targets } from "./sim-event-log.ts";

/** Half of the seeds have the settings with which no record may be lost. */
export function drawCampaign(random: Random): Drawn<BoardSettings> {
  const isWeak = random.chance(1, 2);
  const acks = isWeak ? random.pick([0, 1, 1, "all", "all", "all"] as const) : "all";
  const cleanup = random.chance(2, 3) ? drawCleanup(random) : null;
  const sessionTimeoutMs = random.pick([1_000, 1_500]);
  const settings: EventLogSettings = {
    partitions: random.between(1, 4),
    replicas: random.pick(isWeak ? [1, 2, 3, 3, 3, 3] : [2, 3, 3, 3, 5]),
    topic: {
      ...defaultTopicSettings,
      segmentBytes: random.pick([300, 1_000, 4_000]),
      ...(isWeak && drawWeakness(random)),
      ...cleanup,
    },
    acks,
    idempotent: acks === "all" && random.chance(7, 8),
    consumers: random.between(2, 4),
    sessionTimeoutMs,
    commitEveryMs: random.pick([100, 300]),
    // Only without variety does the verdict notice a missing record, since nothing deletes one on purpose.
    ...(cleanup !== null && {
      variety: {
        staticMembers: random.chance(1, 2),
        restartEveryMs: random.pick([null, 3_000]),
        deletesRecords: random.chance(1, 3),
        keys: cleanup.cleanup === "delete" ? 0 : random.between(2, 12),
        timestampMs: random.pick([-1, 1_000, 4_000_000_000_000]),
      },
    }),
  };
  return {
    settings: {
      lagMaxMs: random.pick([600, 1_000, 3_000]),
      maintenanceMs: cleanup === null ? 1_000 : 150,
      initialDelayMs: 200,
      memoryBytesMax: random.pick([4_096, 1_048_576]),
    },
    timeoutUs: 1_000 * sessionTimeoutMs,
    leader: targets.leader,
    follower: targets.follower,
    ...(!isWeak && { files: eventLogFiles }),
    runsWorkload: true,
    needsRoom: true,
    workload: {
      kind: "event-log",
      clients: 5,
      operationsPerSecond: random.pick([10, 30]),
      timeoutUs: 5_000_000,
      besideBoards: random.chance(7, 8),
      protocols: { [kafka.name]: {} },
      settings,
    },
  };
}

function drawWeakness(random: Random): Partial<TopicSettings> {
  return {
    minIsr: random.between(1, 3),
    flushFirst: random.chance(1, 3),
    eligibleLeaders: random.chance(2, 3),
    uncleanElections: random.chance(1, 3),
  };
}

function drawCleanup(random: Random): Partial<TopicSettings> {
  return {
    cleanup: random.pick(["delete", "compact", "compact", "compact,delete"] as const),
    retentionMs: random.pick([-1, 3_000, 10_000, defaultTopicSettings.retentionMs]),
    retentionBytes: random.pick([-1, 1_000, 4_000]),
    tombstoneMs: random.pick([0, 0, 300, 2_000]),
    dirtyRatio: random.pick([0, 0, 0, 0.5]),
    compactionLagMsMin: random.pick([0, 0, 0, 1_000]),
    segmentMs: random.pick([100, 100, 2_000, defaultTopicSettings.segmentMs]),
  };
}

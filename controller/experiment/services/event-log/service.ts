/** The event log, and Kafka's port. */

import { EventLogClient } from "../../../../sim/services/event-log/clients/index.ts";
import type { EventLogEvent } from "../../../../sim/services/event-log/events.ts";
import { defaultEventLogSettings, type EventLogSettings } from "../../../../sim/services/event-log/settings.ts";
import { judgeWithLogs, tallyOf } from "../../../check/logs/logs.ts";
import type { PlannedRun } from "../findings.ts";
import type { Service } from "../service.ts";
import { analyse, promises } from "./analyse.ts";
import { dropEventsBefore } from "./leaders.ts";
import { openTerms, termsOf } from "./terms.ts";
import { findReplicas, watchEventLog } from "./watch.ts";
import { producing, type Written, workloadKeys } from "./workload.ts";

export const eventLog = {
  name: "event-log",
  protocol: "kafka",
  workloadKeys,
  workloads: { "event-log": producing },
  promises,
  targets: {
    /** The board that leads partition 0 or, between two leaders, the latest one. */
    "partition-leader": {
      needs: "clients of the event log",
      endsWithProcess: true,
      condition: (board) => `if ${board} leads partition 0`,
      find: (ask) => findReplicas(ask, ({ leader }) => leader),
      sighting: (event) =>
        (event.kind === "partition" || event.kind === "partitionReached") &&
        event.partition === 0 &&
        event.leader !== null
          ? { board: event.leader, rank: event.leaderEpoch }
          : null,
    },
    /** The last in-sync follower of partition 0 or, without one, the latest such board. */
    "partition-follower": {
      needs: "clients of the event log",
      condition: (board) => `if ${board} follows the leader of partition 0`,
      find: (ask) => findReplicas(ask, ({ isr, leader }) => isr.findLast((each) => each !== leader)),
      sighting(event) {
        if ((event.kind !== "partition" && event.kind !== "partitionReached") || event.partition !== 0) return null;
        const board = event.isr.findLast((each) => each !== event.leader);
        if (board === undefined) return null;
        // Within an epoch, a client's view of the ISR may be outdated.
        return { board, rank: 2 * event.leaderEpoch + (event.kind === "partition" ? 1 : 0) };
      },
    },
    /** The board beside which the consumer of partition 0 runs, or ran last. */
    consumer: {
      needs: "clients of the event log",
      isOfClient: true,
      condition: (board) => `if the client beside ${board} consumes partition 0`,
      sighting: (event) =>
        event.kind === "assigned" && event.partitions.includes(0)
          ? { board: event.board, rank: event.generation }
          : null,
    },
  },
  createClient(workload, place) {
    // The journal of a run that is killed never gets the final terms.
    let first: object = { terms: openTerms(workload.settings) };
    return new EventLogClient(workload, {
      ...place,
      record(event) {
        place.record({ ...event, ...first });
        first = {};
      },
    });
  },
  watch: watchEventLog,
  eventKinds: [
    "partition",
    "replicaLog",
    "generation",
    "groupOffset",
    "topicDeleted",
    "groupDeleted",
    "offsetDeleted",
    "partitionReached",
    "assigned",
    "readToEnd",
  ],
  checkerOf: (run) => (history, options) => judgeWithLogs({ terms: openTerms(settingsOf(run)), ...history }, options),
  countLost: (history, run) => tallyOf({ terms: openTerms(settingsOf(run)), ...history }).lost,
  termsOf: (events, run) => termsOf(events, settingsOf(run), run),
  analyse,
  dropEventsBefore,
} as const satisfies Service<Written, EventLogSettings, EventLogEvent>;

/** Only this service's workload leads here, and `resolve` has made its settings. */
function settingsOf({ experiment }: PlannedRun): EventLogSettings {
  return (experiment.workload.settings as EventLogSettings | undefined) ?? defaultEventLogSettings;
}

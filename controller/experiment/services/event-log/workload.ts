/** The workload of the event log. */

import { formatDurationUs } from "../../../../sim/kernel/duration.ts";
import {
  defaultEventLogSettings as defaults,
  type EventLogSettings,
} from "../../../../sim/services/event-log/settings.ts";
import { boundedDurationUs } from "../bounded-duration.ts";
import type { Fields, WorkloadKind } from "../service.ts";
import { promises } from "./analyse.ts";

type Values = Pick<EventLogSettings, "partitions" | "replicas" | "acks" | "idempotent" | "consumers"> &
  Pick<EventLogSettings["topic"], "minIsr" | "flushFirst" | "uncleanElections" | "eligibleLeaders"> & {
    readonly consumerSession: string;
    readonly commitEvery: string;
  };

/** The service's keys under `workload`. */
export type Written = { readonly [Key in keyof Values]?: Values[Key] | undefined };

/** The schema of `Written`. */
export function workloadKeys({ wholeNumber, flag, duration, oneOf }: Fields) {
  const about = (text: string): string => `With event-log: ${text}`;
  return {
    partitions: wholeNumber(1, 32).optional().describe(about("the partitions of the topic. 1 by default")),
    replicas: wholeNumber(1, 7).optional().describe(about("the replicas of each partition. 3 by default")),
    acks: oneOf([0, 1, "all"])
      .optional()
      .describe(about("whether a producer waits for no answer, the leader, or all in-sync replicas. all by default")),
    idempotent: flag.optional().describe(about("whether leaders recognise retries. By default with acks: all")),
    minIsr: wholeNumber(1, 7).optional().describe(about("min.insync.replicas. 2 by default")),
    flushFirst: flag.optional().describe(about("whether a copy counts only when it is on disk. true by default")),
    uncleanElections: flag.optional().describe(about("whether a replica that lags may lead. false by default")),
    eligibleLeaders: flag.optional().describe(about("whether partitions keep an ELR (KIP-966). true by default")),
    consumers: wholeNumber(0, 100).optional().describe(about("how many of the clients also consume. 2 by default")),
    consumerSession: duration
      .optional()
      .describe(about("the silence after which a consumer loses its partitions, 1s to 1m. 2s by default")),
    commitEvery: duration.optional().describe(about("how often a consumer commits, 50ms to 1m. 500ms by default")),
  };
}

const sessionBounds = { minUs: 1_000_000, maxUs: 60_000_000, defaultUs: 1_000 * defaults.sessionTimeoutMs };
const commitBounds = { minUs: 50_000, maxUs: 60_000_000, defaultUs: 1_000 * defaults.commitEveryMs };

/** All clients produce to one topic, and some consume it as one group. */
export const producing: WorkloadKind<Written, EventLogSettings> = {
  summary: "produce to one topic through the Kafka port, and consume it as a group",
  keys: ["timeout", "retryAfter", "besideBoards", ...Object.keys(format(defaults))],
  operationsPerSecond: 50,
  promises,
  expect: ["explained-loss"],
  targets: ["partition-leader", "partition-follower", "consumer"],
  resolve(written, common, problems) {
    const refuse = (key: keyof Written, message: string): void => problems.add(["workload", key], message);
    const { partitions = defaults.partitions, replicas = defaults.replicas, acks = defaults.acks } = written;
    const { idempotent = acks === "all", consumers = Math.min(defaults.consumers, common.clients) } = written;
    const { topic } = defaults;
    const { minIsr = Math.min(topic.minIsr, replicas), flushFirst = topic.flushFirst } = written;
    const { uncleanElections = topic.uncleanElections, eligibleLeaders = topic.eligibleLeaders } = written;
    if (idempotent && acks !== "all") refuse("idempotent", 'An idempotent producer needs "acks: all".');
    if (minIsr > replicas) refuse("minIsr", `"minIsr" is ${minIsr}; it must be at most the ${replicas} of "replicas".`);
    if (consumers > common.clients) {
      refuse("consumers", `"consumers" is ${consumers}; it must be at most the ${common.clients} of "clients".`);
    }
    const settings = {
      partitions,
      replicas,
      topic: { ...topic, minIsr, flushFirst, uncleanElections, eligibleLeaders },
      acks,
      idempotent,
      consumers,
      sessionTimeoutMs: Math.round(boundedDurationUs(written, "consumerSession", sessionBounds, problems) / 1_000),
      commitEveryMs: Math.round(boundedDurationUs(written, "commitEvery", commitBounds, problems) / 1_000),
    };
    return { besideBoards: "ifPossible", ...common, settings };
  },
  format: ({ settings = defaults }) => format(settings),
};

function format(settings: EventLogSettings): Values {
  const { partitions, replicas, acks, consumers, sessionTimeoutMs, commitEveryMs } = settings;
  const { minIsr, flushFirst, uncleanElections, eligibleLeaders } = settings.topic;
  return {
    partitions,
    replicas,
    acks,
    idempotent: settings.idempotent && acks === "all",
    // A campaign may draw more, which a partition takes as all its replicas. A file must not ask for more.
    minIsr: Math.min(minIsr, replicas),
    flushFirst,
    uncleanElections,
    eligibleLeaders,
    consumers,
    consumerSession: formatDurationUs(1_000 * sessionTimeoutMs),
    commitEvery: formatDurationUs(1_000 * commitEveryMs),
  };
}

/** The requests that administer replicas: DescribeLogDirs and ElectLeaders. */

import type { ElectionKind } from "../../../machine/topics/index.ts";
import { nameOf } from "../../../partitions/index.ts";
import { errors } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { limits } from "../limits.ts";
import { execute, type Failure, notCurrent, type Result, unknownTopic } from "./commands.ts";
import { type Context, topicsOf, whenCurrent } from "./context.ts";

type Wanted = readonly { readonly name: string; readonly partitions: readonly number[] }[];

const kinds: readonly ElectionKind[] = ["preferred", "unclean"];

const notNeeded: Failure = { error: errors.electionNotNeeded, message: "The partition needs no election." };
const notAvailable: Readonly<Record<ElectionKind, Failure>> = {
  preferred: { error: errors.preferredLeaderNotAvailable, message: "The first replica is not in the ISR." },
  unclean: { error: errors.eligibleLeadersNotAvailable, message: "No replica is available." },
};

/** Lists this board's replicas. They are all in one folder, whose path is relative to the data folder. */
export function describeLogDirs(context: Context, { body, respond }: OpenRequest<"describeLogDirs">): void {
  const describe = (): void => {
    const topics = (body.topics ?? allPartitions(context)).flatMap(({ name, partitions: numbers }) => {
      const topic = topicsOf(context).topicNamed(name)?.id ?? -1;
      const partitions = numbers.flatMap((partition) => {
        const log = context.logs?.all.get(nameOf(topic, partition));
        // Kafka's lag is that behind the replica's own high watermark, which is never above its end here.
        return log === undefined ? [] : [{ partition, sizeBytes: log.sizeBytes, offsetLag: 0 }];
      });
      return partitions.length === 0 ? [] : [{ name, partitions }];
    });
    const error = context.logs === null ? errors.kafkaStorageError : errors.none;
    respond({ folders: [{ error, path: "kafka", topics }] });
  };
  context.waits.until(() => context.logs !== null, context.nowUs + limits.catchUpUs, describe);
}

/** Holds all elections with one command. As in Kafka, a request for all partitions omits those that need none. */
export function electLeaders(context: Context, { body, respond }: OpenRequest<"electLeaders">): void {
  const kind = kinds[body.kind];
  if (kind === undefined) {
    respond({ error: errors.invalidRequest, topics: [] });
    return;
  }
  const whyNone = (topic: number, partition: number): Failure | null => {
    const next = topicsOf(context).election(kind, [topic, partition]);
    if (next === undefined) return unknownTopic;
    return next === "notNeeded" ? notNeeded : next === "notAvailable" ? notAvailable[kind] : null;
  };
  whenCurrent(context, (isCurrent) => {
    const planned = (body.topics ?? allPartitions(context)).map(({ name, partitions }) => {
      const topic = topicsOf(context).topicNamed(name)?.id ?? -1;
      const all = [...new Set(partitions)].map((partition) => {
        return { topic, partition, refusal: isCurrent ? whyNone(topic, partition) : notCurrent };
      });
      return { name, items: all.filter(({ refusal }) => body.topics !== null || refusal !== notNeeded) };
    });
    const answer = (result: Result | null): void => {
      const topics = planned.map(({ name, items }) => {
        const partitions = items.map(({ topic, partition, refusal }) => {
          const isElected = whyNone(topic, partition) === notNeeded;
          const failure = refusal ?? (result?.message ? result : isElected ? null : notAvailable[kind]);
          return { partition, error: errors.none, ...failure };
        });
        return { name, partitions };
      });
      respond({ error: isCurrent ? errors.none : notCurrent.error, topics });
    };
    const due = planned.flatMap(({ items }) => items.filter(({ refusal }) => refusal === null));
    const partitions = due.map(({ topic, partition }) => [topic, partition] as const);
    if (due.length === 0) answer(null);
    else execute(context, { op: "elect", kind, partitions }, answer);
  });
}

function allPartitions(context: Context): Wanted {
  return Array.from(topicsOf(context).topics(), ({ name, partitions }) => ({
    name,
    partitions: [...partitions.keys()],
  }));
}

/** Collects what `canGo` needs from a running cluster, and puts its answers into words. */

import {
  type ClusterState,
  canGo,
  failuresSurvived,
  type Metadata,
  metadataFrom,
  metadataQuestion,
  type Tolerance,
} from "../../../device/removal/index.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { count, listed } from "../../base/words.ts";
import { askBoards, QueryFailure } from "../../experiment/services/poller.ts";
import { type BoardStatuses, isInAgreement, leaderOf } from "./agreement.ts";

type Queried = Parameters<typeof askBoards>[0];

/** Asks the leader where the partitions are. Without an answer, returns a sentence that says so. */
export async function askMetadata(cluster: Queried): Promise<Metadata | string> {
  try {
    return metadataFrom(await askBoards(cluster, metadataQuestion.machine, metadataQuestion.query));
  } catch (error) {
    if (!(error instanceof QueryFailure)) throw error;
    return `The leader does not report where the event log keeps its records: ${error.message}`;
  }
}

/** The cluster of the leader among these statuses. A member is up if it follows that leader under its own identity. */
export function clusterStateOf(statuses: BoardStatuses, topics: Metadata): ClusterState {
  const { voters = [], learners = [] } = leaderOf(statuses) ?? {};
  const isUp = (member: string): boolean =>
    statuses.get(boardOf(member))?.member === member && isInAgreement(boardOf(member), statuses);
  return { voters: voters.map(boardOf), up: [...voters, ...learners].filter(isUp).map(boardOf), topics };
}

/** A tolerance, with the boards whose brokers lower it. */
export type BenchTolerance = Tolerance & { readonly sharedBrokers?: readonly string[] };

/** What the cluster survives now; `null` without its metadata. */
export function toleranceOf(statuses: BoardStatuses, topics: Metadata | null, bench?: Bench): BenchTolerance | null {
  if (topics === null) return null;
  const cluster = clusterStateOf(statuses, topics);
  return withSharedBrokers(failuresSurvived(canGo(cluster, [])), cluster.voters, bench);
}

/** A board that runs the broker of other voters takes them along when it fails. Brokers on machines of their own do not count. */
export function withSharedBrokers(tolerance: Tolerance, voters: readonly string[], bench?: Bench): BenchTolerance {
  if (bench === undefined) return tolerance;
  const voting = bench.boards.filter(({ name }) => voters.includes(name));
  const hostOf = (inbox: string) => bench.brokers.find(({ name }) => name === inbox)?.node;
  const lostWith = (board: string): number =>
    voting.filter(({ name, inbox }) => name === board || hostOf(inbox) === board).length;
  const losses = bench.boards
    .map(({ name }) => ({ name, lost: lostWith(name) }))
    .sort((one, other) => other.lost - one.lost);
  let spare = tolerance.failures;
  for (const [failures, { lost }] of losses.slice(0, tolerance.failures).entries()) {
    spare -= lost;
    if (spare >= 0) continue;
    return { ...tolerance, failures, sharedBrokers: losses.filter((each) => each.lost > 1).map(({ name }) => name) };
  }
  return tolerance;
}

/** `survives 0 failures, because topic orders has only 1 copy` */
export function toleranceText({ failures, weakTopics, sharedBrokers }: BenchTolerance): string {
  const weakestFirst = weakTopics.toSorted((one, other) => one.copies - other.copies);
  const reasons = Array.from(
    Map.groupBy(weakestFirst, ({ copies }) => copies),
    ([copies, topics]) => {
      const names = listed(topics.map(({ topic }) => topic));
      const subject = topics.length === 1 ? `topic ${names} has` : `topics ${names} have`;
      const holders = [...new Set(topics.flatMap(({ missing }) => missing))];
      const cure = holders.length === 0 ? "" : ` (bring back ${listed(holders)})`;
      if (copies === 0) return `${subject} records that are on no running member${cure}`;
      return `${subject} only ${copies} complete ${copies === 1 ? "copy" : "copies"}`;
    },
  );
  if (sharedBrokers !== undefined) reasons.push(`other boards need a broker on ${listed(sharedBrokers)}`);
  return `survives ${count(failures, "failure")}${reasons.length === 0 ? "" : `, because ${reasons.join(", and ")}`}`;
}

const numbersMax = 8;

/** `topic orders (partitions 0 and 3) and topic mail (20 partitions)` */
export function partitionsText(partitions: readonly { readonly topic: string; readonly partition: number }[]): string {
  const topics = Array.from(
    Map.groupBy(partitions, ({ topic }) => topic),
    ([topic, own]) => {
      if (own.length > numbersMax) return `topic ${topic} (${count(own.length, "partition")})`;
      const numbers = listed(own.map(({ partition }) => String(partition)));
      return `topic ${topic} (${own.length === 1 ? "partition" : "partitions"} ${numbers})`;
    },
  );
  return listed(topics);
}

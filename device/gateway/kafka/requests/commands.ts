/** Executes commands of the machine `topics` for clients, and translates why they fail. */

import { type AdminCommand, isStaying, type TopicsAnswer, type TopicsRefusal } from "../../../machine/topics/index.ts";
import { type ErrorCode, errors } from "../codec/index.ts";
import { limits } from "../limits.ts";
import { type Context, topicsOf } from "./context.ts";

/** An error for a client, and its explanation for the user. */
export type Failure = { readonly error: ErrorCode; readonly message: string };

/** `id` is that of the new topic or producer, or `null` after a mere check. */
export type Result = Failure | { readonly error: 0; readonly message: null; readonly id: number | null };

const refusalCodes: Readonly<Record<TopicsRefusal["refused"], ErrorCode>> = {
  invalidName: errors.invalidTopicException,
  topicExists: errors.topicAlreadyExists,
  unknownTopic: errors.unknownTopicOrPartition,
  invalidPartitions: errors.invalidPartitions,
  invalidReplicas: errors.invalidReplicationFactor,
  invalidAssignment: errors.invalidReplicaAssignment,
  limit: errors.policyViolation,
  staleEpoch: errors.unknownServerError,
};

/** The failure for a topic that the metadata lacks. */
export const unknownTopic: Failure = { error: errors.unknownTopicOrPartition, message: "The topic does not exist." };

/** The failure on a board whose metadata may be wrong. */
export const notCurrent: Failure = {
  error: errors.notController,
  message: "This board has no leader, or is behind it. Try again, or use another board.",
};

/** Checks a command against this board's metadata, without logging it. */
export function validate(context: Context, command: AdminCommand): Result {
  const topics = topicsOf(context);
  const refusal = topics.whyRefused(command);
  if (refusal !== null) return failureOf(refusal);
  const message = topics.check(command);
  return message === null ? { error: 0, message, id: null } : { error: errors.invalidRequest, message };
}

/** Logs a command that passes `validate`. After a success it waits for this board to apply it, so the client finds it. */
export function execute(context: Context, command: AdminCommand, done: (result: Result) => void): void {
  const checked = validate(context, command);
  if (checked.message !== null) {
    done(checked);
    return;
  }
  const { host, calls, waits } = context;
  calls.submit(
    { kind: "command", machine: "topics", command },
    (outcome, nowUs, isUnsent) => {
      if (outcome.type !== "ok") {
        const isRefused = outcome.type === "fail" && !isUnsent;
        done({ error: isRefused ? errors.policyViolation : errors.requestTimedOut, message: outcome.error });
        return;
      }
      const answer = outcome.result as TopicsAnswer;
      if ("refused" in answer) {
        done(failureOf(answer));
        return;
      }
      // The id is the index of the entry.
      const isApplied = (): boolean => host.progress().applied >= answer.id;
      waits.until(isApplied, nowUs + limits.catchUpUs, () => done({ error: 0, message: null, id: answer.id }));
    },
    context.nowUs,
  );
}

/** The number of replicas for a topic whose creator names none. */
export function defaultReplicas(context: Context): number {
  const boards = topicsOf(context).boards.filter(isStaying);
  return Math.min(context.settings.replicas, context.host.members().length, boards.length);
}

function failureOf({ refused, message }: TopicsRefusal): Failure {
  return { error: refusalCodes[refused], message };
}

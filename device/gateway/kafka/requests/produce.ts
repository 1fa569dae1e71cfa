/** Produce and InitProducerId. */

import type { TopicSettings } from "../../../machine/topics/index.ts";
import { type Batch, type CheckedBatch, checkBatch, recordsIn, stampTime } from "../../../partitions/batch/index.ts";
import type { PartitionError } from "../../../partitions/index.ts";
import { type ErrorCode, errors, type RequestBody, type ResponseInput } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { parkedMsOf } from "../limits.ts";
import { execute } from "./commands.ts";
import { type Context, topicsOf } from "./context.ts";
import { gatherPartitions, locate, partitionCodes } from "./partitions.ts";

type Request = OpenRequest<"produce">;
type Item = RequestBody<"produce">["topics"][number]["partitions"][number];
type Answer = ResponseInput<"produce">["topics"][number]["partitions"][number];
type Job = Item & { readonly name: string; readonly done: (answer: Answer) => void };

/** Appends the batches in their order. The connection's next request begins only after the last, so it cannot overtake. */
export function produce(context: Context, request: Request): void {
  const jobs: Job[] = [];
  gatherPartitions<Item, Answer>(
    request.body.topics,
    (name, { partition, records }, done) => jobs.push({ name, partition, records, done }),
    (topics) => {
      const isSilent = request.body.acks === 0;
      request.respond(isSilent ? null : { topics });
      // Without responses, only the end of its connection makes a producer ask for metadata again.
      const hasFailed = topics.some(({ partitions }) => partitions.some(({ error }) => error !== errors.none));
      if (isSilent && hasFailed) request.connection.finish();
    },
  );
  const deadlineUs = context.nowUs + 1_000 * parkedMsOf(request.body.timeoutMs);
  const isBusy = ({ name, partition }: Job): boolean => {
    const found = locate(context, topicsOf(context).topicNamed(name), partition);
    return !request.connection.isClosed && found.error === null && found.partitions.isBusy(found.at);
  };
  // `hasTimedOut`: the first job has waited in vain, and now gets its error.
  const proceed = (first: number, hasTimedOut: boolean): void => {
    for (let at = first, job = jobs[at]; job !== undefined; at += 1, job = jobs[at]) {
      if (request.connection.isClosed) return;
      const next = job;
      if (at > first && !context.host.hasTime()) {
        context.waits.later(() => proceed(at, false));
        return;
      }
      if (!(hasTimedOut && at === first) && isBusy(next)) {
        const resume = (): void => {
          const isStillBusy = isBusy(next);
          context.waits.later(() => proceed(at, isStillBusy));
        };
        context.waits.until(() => !isBusy(next), deadlineUs, resume);
        return;
      }
      append(context, request, next, deadlineUs);
    }
    request.release();
  };
  proceed(0, false);
}

/** Assigns a new id, also to a producer that has one: as in Kafka, only transactions raise an epoch here. */
export function initProducerId(context: Context, { body, connection, respond }: OpenRequest<"initProducerId">): void {
  const fail = (error: ErrorCode): void => respond({ error, producerId: -1, producerEpoch: -1 });
  if (body.transactionalId !== null) {
    fail(refuseTransaction(context, connection.peer.address));
    return;
  }
  execute(context, { op: "producerId" }, (result) => {
    if (result.message !== null || result.id === null) fail(errors.coordinatorLoadInProgress);
    else respond({ error: errors.none, producerId: result.id, producerEpoch: 0 });
  });
}

function append(context: Context, request: Request, job: Job, deadlineUs: number): void {
  const { name, partition, records: batch, done } = job;
  const { acks, transactionalId } = request.body;
  const client = request.connection.peer.address;
  const fail = (error: ErrorCode): void => done({ partition, error, baseOffset: -1 });
  const failAt = (error: PartitionError): void => {
    context.firstBatches.refused(job, error, context.nowUs);
    fail(partitionCodes[error]);
  };
  const found = locate(context, topicsOf(context).topicNamed(name), partition);
  if (request.version < 3) fail(errors.unsupportedVersion);
  else if (transactionalId !== null) fail(refuseTransaction(context, client));
  else if (acks !== 0 && acks !== 1 && acks !== -1) fail(errors.invalidRequiredAcks);
  else if (found.error !== null) failAt(found.error);
  else if (context.firstBatches.wouldOvertake(job, context.nowUs)) fail(errors.notLeaderOrFollower);
  else {
    const checked = checkFor(found.settings, batch);
    if (checked.kind === "rejected") {
      // The offered versions have no field for a message.
      context.host.warn("rejected a batch of a Kafka client", { client, topic: name, reason: checked.message });
      fail(errors[checked.error]);
      return;
    }
    const logAppendTimeMs = setTime(context, found.settings, { header: checked.header, bytes: batch });
    const timeoutMs = Math.max(0, Math.ceil((deadlineUs - context.nowUs) / 1_000));
    found.partitions.produce({ topic: found.at.topic, partition, batch, acks, timeoutMs }, context.nowUs, (result) => {
      if (result.error !== null) failAt(result.error);
      else {
        const { baseOffset, startOffset: logStartOffset } = result;
        done({ partition, error: errors.none, baseOffset, logAppendTimeMs, logStartOffset });
      }
    });
  }
}

/** Compressed records are not expanded here, so those without a key are accepted. Compaction keeps them. */
function checkFor({ batchBytesMax, cleanup }: TopicSettings, bytes: Uint8Array): CheckedBatch {
  const checked = checkBatch(bytes, batchBytesMax);
  if (checked.kind === "rejected" || cleanup === "delete") return checked;
  for (const { key } of recordsIn({ header: checked.header, bytes }, {})) {
    if (key === null) return { kind: "rejected", error: "invalidRecord", message: "A compacted topic needs keys" };
  }
  return checked;
}

/** Returns the time that all records have now, or -1 if they keep their own. */
function setTime({ host }: Context, { logAppendTime }: TopicSettings, { header, bytes }: Batch): number {
  // Sarama leaves the highest timestamp to the broker. Searches by time and retention only need an upper bound.
  if (!logAppendTime && (header.maxTimestamp >= 0 || header.firstTimestamp < 0)) return -1;
  const nowMs = Math.floor(host.wallMs());
  stampTime(bytes, logAppendTime ? nowMs : Math.max(nowMs, header.firstTimestamp), logAppendTime);
  return logAppendTime ? nowMs : -1;
}

/** Clients treat this code as fatal, and their message names the transactional id. They would retry most others. */
function refuseTransaction({ host }: Context, client: string): ErrorCode {
  host.warn("refused a Kafka client: transactions are not supported, so remove its `transactional.id`", { client });
  return errors.transactionalIdAuthorizationFailed;
}

/** OffsetCommit, OffsetFetch and OffsetDelete. */

import {
  type Commit,
  groupLimits,
  isName,
  type Offset,
  type StoredGroup,
  stepBytesOf,
} from "../../../machine/groups/index.ts";
import { type ErrorCode, errors, type RequestBody, type ResponseInput } from "../codec/index.ts";
import type { Epoch } from "./epoch.ts";
import { type Caller, type CoordinatorHost, machineOf } from "./host.ts";
import { subscribedTopics } from "./members.ts";
import { errorOf } from "./refusals.ts";
import { requestBytesOf } from "./writer.ts";

type CommitRequest = RequestBody<"offsetCommit">;
type Committed = CommitRequest["topics"][number]["partitions"][number];
type FetchRequest = RequestBody<"offsetFetch">;
type Wanted = FetchRequest["topics"];
type Fetched = Omit<ResponseInput<"offsetFetch">["groups"][number], "groupId">;

/** Stores the valid offsets of a request, all or none. */
export function commitOffsets(
  epoch: Epoch,
  request: CommitRequest,
  caller: Caller<ResponseInput<"offsetCommit">>,
  nowUs: number,
): void {
  const { host, limits } = epoch.context;
  const { groupId: group, generation, memberId: member } = request;
  const checked = request.topics.map(({ name, partitions }) => {
    const { id = 0, partitionCount = 0 } = host.topic(name) ?? {};
    return { id, name, partitions: partitions.map((each) => ({ ...each, error: whyInvalid(each, partitionCount) })) };
  });
  const topics = checked
    .map(({ id, name, partitions }) => ({ id, name, offsets: partitions.filter(({ error }) => !error).map(offsetOf) }))
    .filter(({ offsets }) => offsets.length > 0);
  const step: Commit = { op: "commit", group, generation, member, topics };
  const error =
    (isName(group) ? errors.none : errors.invalidGroupId) ||
    (isName(member) ? errors.none : errors.unknownMemberId) ||
    (stepBytesOf(step) > limits.commandBytesMax ? errors.invalidCommitOffsetSize : errors.none) ||
    (epoch.groups.get(group)?.whyNoCommit(request, nowUs) ?? errors.none);
  if (error !== errors.none || topics.length === 0) caller.respond(commitResponse(checked, error));
  else
    epoch.writer.add(
      step,
      (result) => caller.respond(commitResponse(checked, errorOf[result])),
      requestBytesOf(request),
    );
}

/** Gives `error` to all partitions that have none of their own. */
export function commitResponse(
  topics: readonly { name: string; partitions: readonly { partition: number; error?: ErrorCode }[] }[],
  error: ErrorCode,
): ResponseInput<"offsetCommit"> {
  return {
    topics: topics.map(({ name, partitions }) => {
      return {
        name,
        partitions: partitions.map((each) => ({ partition: each.partition, error: each.error || error })),
      };
    }),
  };
}

/** Deletes offsets, except those of topics that the group's members read. */
export function deleteOffsets(
  epoch: Epoch,
  request: RequestBody<"offsetDelete">,
  { respond }: Caller<ResponseInput<"offsetDelete">>,
): void {
  const { host } = epoch.context;
  const { groupId: group } = request;
  const membership = epoch.groups.get(group)?.membership;
  const subscribed = membership === undefined ? new Set() : subscribedTopics(membership);
  const refusal =
    (isName(group) ? errors.none : errors.invalidGroupId) || (subscribed === null ? errors.nonEmptyGroup : errors.none);
  if (refusal !== errors.none) {
    respond({ error: refusal, topics: [] });
    return;
  }
  const topics = request.topics.map(({ name, partitions }) => {
    const { id = 0, partitionCount = 0 } = host.topic(name) ?? {};
    const whyKept = (partition: number): ErrorCode => {
      if (partition < 0 || partition >= partitionCount) return errors.unknownTopicOrPartition;
      return subscribed?.has(name) === true ? errors.groupSubscribedToTopic : errors.none;
    };
    return { id, name, partitions: partitions.map((partition) => ({ partition, error: whyKept(partition) })) };
  });
  const partitions = topics.flatMap(({ id, partitions: all }) =>
    all.filter(({ error }) => error === errors.none).map(({ partition }) => [id, partition] as const),
  );
  epoch.writer.add(
    { op: "forget", group, partitions },
    (result) => respond({ error: errorOf[result], topics: result === "ok" ? topics : [] }),
    requestBytesOf(request),
  );
}

/** Returns offsets that are at least as new as any commit that was acknowledged before the request. */
export function fetchOffsets(epoch: Epoch, request: FetchRequest, caller: Caller<ResponseInput<"offsetFetch">>): void {
  const { host, limits, rules } = epoch.context;
  const read = (): void => {
    let bytes = 0;
    const response = fetchResponse(request, caller.version, (id, wanted) => {
      if (bytes > limits.responseBytesMax) return refused(wanted, errors.policyViolation);
      const group = machineOf(host).groupOrEmpty(id);
      bytes += group.offsetsBytes;
      return { error: errors.none, topics: offsetsOf(group, wanted, host) };
    });
    caller.respond(response);
  };
  if (!rules.asksBeforeReading()) {
    read();
    return;
  }
  const refuse = (): void => caller.respond(fetchRefusal(request, caller.version, errors.notCoordinator));
  epoch.writer.add(null, (result) => (result === "ok" ? read() : refuse()), requestBytesOf(request));
}

/** A refused OffsetFetch. */
export function fetchRefusal(request: FetchRequest, version: number, error: ErrorCode): ResponseInput<"offsetFetch"> {
  return fetchResponse(request, version, (_id, wanted) => refused(wanted, error));
}

function fetchResponse(
  { groupId, topics, groups }: FetchRequest,
  version: number,
  fetch: (id: string, wanted: Wanted) => Fetched,
): ResponseInput<"offsetFetch"> {
  if (version < 8) return { ...fetch(groupId, topics), groups: [] };
  const fetched = groups.map((group) => ({ groupId: group.groupId, ...fetch(group.groupId, group.topics) }));
  return { error: errors.none, topics: [], groups: fetched };
}

/** Version 1 has errors only for partitions, and some clients read no others in later versions. */
function refused(wanted: Wanted, error: ErrorCode): Fetched {
  const topics = (wanted ?? []).map(({ name, partitions }) => {
    return { name, partitions: partitions.map((partition) => entryOf(noOffset(partition), error)) };
  });
  return { error, topics };
}

function offsetsOf({ topics }: StoredGroup, wanted: Wanted, host: CoordinatorHost): Fetched["topics"] {
  if (wanted === null) {
    const existing = [...topics].filter(([id, { name }]) => host.topic(name)?.id === id);
    return existing.map(([, { name, offsets }]) => {
      return { name, partitions: Array.from(offsets.values(), (offset) => entryOf(offset)) };
    });
  }
  // An offset that is requested again is left out, or its metadata could fill the memory.
  const returned = new Set<Offset>();
  const isFirst = (offset: Offset): boolean => returned.size < returned.add(offset).size;
  return wanted.map(({ name, partitions }) => {
    const stored = topics.get(host.topic(name)?.id ?? -1)?.offsets;
    const offsets = partitions.map((partition) => stored?.get(partition) ?? noOffset(partition));
    return { name, partitions: offsets.filter(isFirst).map((offset) => entryOf(offset)) };
  });
}

function whyInvalid({ partition, offset, metadata }: Committed, partitionCount: number): ErrorCode {
  if (partition < 0 || partition >= partitionCount) return errors.unknownTopicOrPartition;
  if ((metadata?.length ?? 0) > groupLimits.offsetMetadataLengthMax) return errors.offsetMetadataTooLarge;
  return Number.isSafeInteger(offset) ? errors.none : errors.invalidRequest;
}

function offsetOf({ partition, offset, leaderEpoch, metadata }: Committed): Offset {
  return [partition, offset, leaderEpoch, metadata ?? ""];
}

function noOffset(partition: number): Offset {
  return [partition, -1, -1, ""];
}

function entryOf([partition, offset, leaderEpoch, metadata]: Offset, error: ErrorCode = errors.none) {
  return { partition, offset, leaderEpoch, metadata, error };
}

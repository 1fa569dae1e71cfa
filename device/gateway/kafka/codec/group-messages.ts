/** The messages of consumer groups. */

import { allOperations, api, error, leaderEpoch, message, throttleMs } from "./api.ts";
import {
  array,
  boolean,
  bytes,
  int8,
  int32,
  int64,
  nullableArray,
  nullableString,
  string,
  struct,
  structs,
  uuid,
} from "./fields.ts";

/** The name of a static member. */
const instanceId = nullableString.or(null);

/** Finds the board that coordinates a group (`keyType` 0). Version 4 has lists instead of the single fields. */
export const findCoordinator = api(
  { key: 10, first: 0, last: 4, flexibleFrom: 3 },
  { key: string.until(3).or(""), keyType: int8.from(1).or(0), keys: array(string).from(4).or([]) },
  {
    throttleMs: throttleMs.from(1),
    error: error.until(3),
    message: message.from(1).until(3),
    nodeId: int32.until(3),
    host: string.until(3),
    port: int32.until(3),
    coordinators: structs({ key: string, nodeId: int32, host: string, port: int32, error, message }).from(4),
  },
);

/** Joins a group. Only the response to the group's leader lists the members. */
export const joinGroup = api(
  { key: 11, first: 0, last: 6, flexibleFrom: 6 },
  {
    groupId: string,
    sessionTimeoutMs: int32,
    rebalanceTimeoutMs: int32.from(1),
    memberId: string,
    instanceId: instanceId.from(5),
    protocolType: string,
    protocols: structs({ name: string, metadata: bytes }),
  },
  {
    throttleMs: throttleMs.from(2),
    error,
    generation: int32,
    protocolName: string,
    leader: string,
    memberId: string,
    members: structs({ memberId: string, instanceId: instanceId.from(5), metadata: bytes }),
  },
);

/** Returns a member's assignment. The group's leader sends those of all members. */
export const syncGroup = api(
  { key: 14, first: 0, last: 4, flexibleFrom: 4 },
  {
    groupId: string,
    generation: int32,
    memberId: string,
    instanceId: instanceId.from(3),
    assignments: structs({ memberId: string, assignment: bytes }),
  },
  { throttleMs: throttleMs.from(1), error, assignment: bytes },
);

/** Renews a member's session. */
export const heartbeat = api(
  { key: 12, first: 0, last: 4, flexibleFrom: 4 },
  { groupId: string, generation: int32, memberId: string, instanceId: instanceId.from(3) },
  { throttleMs: throttleMs.from(1), error },
);

/** Removes one member, or from version 3 on several. */
export const leaveGroup = api(
  { key: 13, first: 0, last: 4, flexibleFrom: 4 },
  {
    groupId: string,
    memberId: string.until(2).or(""),
    members: structs({ memberId: string, instanceId }).from(3).or([]),
  },
  { throttleMs: throttleMs.from(1), error, members: structs({ memberId: string, instanceId, error }).from(3) },
);

/** Stores a group's offsets. */
export const offsetCommit = api(
  { key: 8, first: 1, last: 8, flexibleFrom: 8 },
  {
    groupId: string,
    generation: int32,
    memberId: string,
    instanceId: instanceId.from(7),
    retentionMs: int64.from(2).until(4).or(-1),
    topics: structs({
      name: string,
      partitions: structs({
        partition: int32,
        offset: int64,
        leaderEpoch: leaderEpoch.from(6),
        commitTimeMs: int64.until(1).or(-1),
        metadata: nullableString.or(null),
      }),
    }),
  },
  {
    throttleMs: throttleMs.from(3),
    topics: structs({ name: string, partitions: structs({ partition: int32, error }) }),
  },
);

const wantedOffsets = nullableArray(struct({ name: string, partitions: array(int32) }));
const committedOffsets = structs({
  name: string,
  partitions: structs({
    partition: int32,
    offset: int64,
    leaderEpoch: leaderEpoch.from(5),
    metadata: nullableString,
    error,
  }),
});

/** Returns a group's offsets; `topics: null` asks for all. Version 8 has `groups` instead of the single fields. */
export const offsetFetch = api(
  { key: 9, first: 1, last: 8, flexibleFrom: 6 },
  {
    groupId: string.until(7).or(""),
    topics: wantedOffsets.until(7).or([]),
    groups: structs({ groupId: string, topics: wantedOffsets }).from(8).or([]),
    requireStable: boolean.from(7).or(false),
  },
  {
    throttleMs: throttleMs.from(3),
    topics: committedOffsets.until(7),
    error: error.from(2).until(7),
    groups: structs({ groupId: string, topics: committedOffsets, error }).from(8),
  },
);

/** Returns the state and the members of groups. */
export const describeGroups = api(
  { key: 15, first: 0, last: 5, flexibleFrom: 5 },
  { groupIds: array(string), includeOperations: boolean.from(3).or(false) },
  {
    throttleMs: throttleMs.from(1),
    groups: structs({
      error,
      groupId: string,
      state: string,
      protocolType: string,
      protocolName: string,
      members: structs({
        memberId: string,
        instanceId: instanceId.from(4),
        clientId: string,
        clientHost: string,
        metadata: bytes,
        assignment: bytes,
      }),
      authorizedOperations: allOperations.group.from(3),
    }),
  },
);

/** Lists the groups that a board coordinates. If `states` is not empty, only groups in those states. */
export const listGroups = api(
  { key: 16, first: 0, last: 4, flexibleFrom: 3 },
  { states: array(string).from(4).or([]) },
  {
    throttleMs: throttleMs.from(1),
    error,
    groups: structs({ groupId: string, protocolType: string, state: string.from(4) }),
  },
);

/** Deletes empty groups with their offsets. */
export const deleteGroups = api(
  { key: 42, first: 0, last: 2, flexibleFrom: 2 },
  { groupIds: array(string) },
  { throttleMs, groups: structs({ groupId: string, error }) },
);

/** Deletes single offsets of a group. */
export const offsetDelete = api(
  { key: 47, first: 0, last: 0, flexibleFrom: 1 },
  { groupId: string, topics: structs({ name: string, partitions: array(int32) }) },
  { error, throttleMs, topics: structs({ name: string, partitions: structs({ partition: int32, error }) }) },
);

/** The heartbeat of `group.protocol=consumer` (KIP-848), which is always refused. An `assignment` of -1 is none. */
export const consumerGroupHeartbeat = api(
  { key: 68, first: 0, last: 1, flexibleFrom: 0 },
  {
    groupId: string,
    memberId: string,
    memberEpoch: int32,
    instanceId,
    rack: nullableString.or(null),
    rebalanceTimeoutMs: int32.or(-1),
    topicNames: nullableArray(string).or(null),
    topicPattern: nullableString.from(1).or(null),
    assignor: nullableString.or(null),
    owned: nullableArray(struct({ topicId: uuid, partitions: array(int32) })).or(null),
  },
  {
    throttleMs,
    error,
    message,
    memberId: nullableString.or(null),
    memberEpoch: int32.or(0),
    heartbeatIntervalMs: int32.or(0),
    assignment: int8.or(-1),
  },
);

/** The errors of steps, and the responses that carry only errors. */

import type { StepResult } from "../../../machine/groups/index.ts";
import { type ErrorCode, errors, type RequestBody, type ResponseInput } from "../codec/index.ts";

/**
 * The error for the result of a commit or a deletion. NOT_COORDINATOR is the one error after which all clients retry every
 * kind of request, so it also stands for an unknown outcome and for overload.
 */
export const errorOf: Readonly<Record<StepResult | "lost", ErrorCode>> = {
  ok: errors.none,
  full: errors.invalidCommitOffsetSize,
  unknownMember: errors.unknownMemberId,
  illegalGeneration: errors.illegalGeneration,
  notEmpty: errors.nonEmptyGroup,
  notFound: errors.groupIdNotFound,
  lost: errors.notCoordinator,
};

/** A refused JoinGroup. */
export function joinRefusal(error: ErrorCode, memberId = ""): ResponseInput<"joinGroup"> {
  return { error, generation: -1, protocolName: "", leader: "", memberId, members: [] };
}

/** A refused SyncGroup. */
export function syncRefusal(error: ErrorCode): ResponseInput<"syncGroup"> {
  return { error, assignment: new Uint8Array(0) };
}

/** The response to a LeaveGroup. Before version 3 it has no list, and its error is that of the one member. */
export function leaveResponse(
  { memberId, members }: RequestBody<"leaveGroup">,
  version: number,
  leave: (memberId: string, instanceId: string | null) => ErrorCode,
): ResponseInput<"leaveGroup"> {
  if (version < 3) return { error: leave(memberId, null), members: [] };
  const results = members.map((member) => ({ ...member, error: leave(member.memberId, member.instanceId) }));
  return { error: errors.none, members: results };
}

/** DescribeGroups, ListGroups and DeleteGroups. */

import { groupLimits, isName, type Membership, membersBytesOf } from "../../../machine/groups/index.ts";
import { type ErrorCode, errors, type ResponseInput } from "../codec/index.ts";
import type { Epoch } from "./epoch.ts";
import type { GroupState } from "./group.ts";
import { type Caller, machineOf } from "./host.ts";
import { metadataOf } from "./members.ts";
import { errorOf } from "./refusals.ts";

type Description = ResponseInput<"describeGroups">["groups"][number];

/** Describes groups. As in Kafka, an unknown one is `Dead`, and only a stable one has a protocol and its members' bytes. */
export function describeGroups(epoch: Epoch, ids: readonly string[]): ResponseInput<"describeGroups"> {
  let bytes = 0;
  const groups = ids.map((groupId): Description => {
    if (bytes > epoch.context.limits.responseBytesMax) return noDescription(groupId, errors.policyViolation);
    const group = lookUp(epoch, groupId);
    if (group === null) return { ...noDescription(groupId, errors.none), state: "Dead" };
    const { protocolType, protocol, members: stored } = group.membership;
    const isStable = group.state === "Stable";
    bytes += membersBytesOf(stored);
    const members = stored.map((member) => ({
      memberId: member.id,
      instanceId: member.instance,
      clientId: member.clientId,
      clientHost: `/${member.address}`,
      metadata: isStable ? metadataOf(member, protocol) : new Uint8Array(0),
      assignment: Uint8Array.fromBase64(isStable ? member.assignment : ""),
    }));
    const protocolName = isStable ? protocol : "";
    return { error: errors.none, groupId, state: group.state, protocolType, protocolName, members };
  });
  return { groups };
}

/** The entry for a group that is not described. */
export function noDescription(groupId: string, error: ErrorCode): Description {
  return { error, groupId, state: "", protocolType: "", protocolName: "", members: [] };
}

/** Lists the groups in these states, or all if there are none. */
export function listGroups(epoch: Epoch, states: readonly string[]): ResponseInput<"listGroups"> {
  const wanted = new Set(states.map((state) => state.toLowerCase()));
  const ids = new Set([...machineOf(epoch.context.host).groups.keys(), ...epoch.groups.keys()]);
  const groups = [...ids].flatMap((groupId) => {
    const group = lookUp(epoch, groupId);
    if (group === null || (wanted.size > 0 && !wanted.has(group.state.toLowerCase()))) return [];
    return [{ groupId, protocolType: group.membership.protocolType, state: group.state }];
  });
  return { error: errors.none, groups };
}

/** Deletes groups without members, and responds when all are done. */
export function deleteGroups(
  epoch: Epoch,
  ids: readonly string[],
  caller: Caller<ResponseInput<"deleteGroups">>,
): void {
  const groups = [...new Set(ids)].map((groupId, place) => ({ groupId, error: whyNotDeleted(epoch, groupId, place) }));
  const accepted = groups.filter(({ error }) => error === errors.none);
  if (accepted.length === 0) caller.respond({ groups });
  for (const group of accepted) {
    // Results arrive in the order of their steps.
    epoch.writer.add({ op: "delete", group: group.groupId }, (result) => {
      group.error = errorOf[result];
      if (group === accepted.at(-1)) caller.respond({ groups });
    });
  }
}

function whyNotDeleted(epoch: Epoch, id: string, place: number): ErrorCode {
  if (!isName(id)) return errors.invalidGroupId;
  if (place >= groupLimits.groupsMax) return errors.policyViolation;
  return (epoch.groups.get(id)?.state ?? "Empty") === "Empty" ? errors.none : errors.nonEmptyGroup;
}

function lookUp(epoch: Epoch, id: string): { readonly state: GroupState; readonly membership: Membership } | null {
  const group = epoch.groups.get(id);
  if (group !== undefined) return { state: group.state, membership: group.membership };
  const stored = machineOf(epoch.context.host).groups.get(id);
  return stored === undefined ? null : { state: "Empty", membership: stored.membership };
}

/** Members as the machine stores them: their bytes, their protocols and their sizes. */

import { type Member, type Membership, memberBytesOf } from "../../../machine/groups/index.ts";
import { type RequestBody, subscriptionPayload } from "../codec/index.ts";
import type { Caller } from "./host.ts";

/** The member that a request describes, without an assignment. */
export function memberOf(id: string, request: RequestBody<"joinGroup">, caller: Caller<never>): Member {
  const { instanceId, sessionTimeoutMs, rebalanceTimeoutMs, protocols } = request;
  return {
    id,
    instance: instanceId,
    clientId: shortClientId(caller),
    address: caller.address,
    sessionTimeoutMs,
    // A shorter rebalance would remove the members before their next heartbeat.
    rebalanceTimeoutMs: rebalanceTimeoutMs >= 1_000 ? rebalanceTimeoutMs : sessionTimeoutMs,
    protocols: protocols.map(({ name, metadata }) => [name, metadata.toBase64()]),
    assignment: "",
  };
}

/** As much of a client's id as leaves room for the rest of a member's id. */
export function shortClientId({ clientId }: Caller<never>): string {
  // Half of a surrogate pair would not survive the way to the client and back.
  return clientId.slice(0, 200).replace(/[\ud800-\udbff]$/, "");
}

/** A member's metadata for a protocol. */
export function metadataOf({ protocols }: Member, protocol: string): Uint8Array {
  return Uint8Array.fromBase64(protocols.find(([name]) => name === protocol)?.[1] ?? "");
}

/** The size of a member without its assignment. */
export function subscriptionBytesOf(member: Member): number {
  return memberBytesOf(member) - member.assignment.length;
}

/** The protocol that most members prefer among those that all support; `null` if there is none. */
export function chooseProtocol(members: readonly Member[]): string | null {
  const supports = (member: Member, name: string): boolean => member.protocols.some(([own]) => own === name);
  const names = members[0]?.protocols.map(([name]) => name) ?? [];
  const common = names.filter((name) => members.every((member) => supports(member, name)));
  const votes = members.map(({ protocols }) => protocols.find(([name]) => common.includes(name))?.[0]);
  const counts = common.map((name) => votes.filter((vote) => vote === name).length);
  return common[counts.indexOf(Math.max(...counts))] ?? null;
}

/** Whether a member joins with exactly what it sent before. In a cooperative rebalance, that includes its partitions. */
export function hasSameProtocols(one: Member, other: Member): boolean {
  return JSON.stringify(one.protocols) === JSON.stringify(other.protocols);
}

/** Whether a restarted consumer wants the same topics. The rest of its metadata describes the previous process. */
export function hasSameTopics(one: Member, other: Member, protocol: string): boolean {
  const [topics, otherTopics] = [one, other].map((member) =>
    JSON.stringify([...(subscriptionPayload.decode(metadataOf(member, protocol))?.topics ?? [])].sort()),
  );
  return topics === otherTopics;
}

/** The topics that the members of a group read; `null` if any is no consumer, so that they are unknown. */
export function subscribedTopics({ protocolType, members }: Membership): ReadonlySet<string> | null {
  const subscriptions = members.map((member) => {
    const metadata = metadataOf(member, member.protocols[0]?.[0] ?? "");
    return protocolType === "consumer" ? subscriptionPayload.decode(metadata) : null;
  });
  return subscriptions.includes(null) ? null : new Set(subscriptions.flatMap((each) => each?.topics ?? []));
}

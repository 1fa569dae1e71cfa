/** What the panel says about a partition and a group. */

import { count, grouped, listed, seconds } from "../../../../base/words.ts";
import type { GroupNow, PartitionNow, Removal } from "./state.ts";

/** A replica's role, as the controller has logged it. */
export function roleOf({ roles: { leader, isr, elr } }: PartitionNow, board: string): string {
  if (board === leader) return "leader";
  if (isr.includes(board)) return "in sync";
  return elr.includes(board) ? "may take over" : "out of sync";
}

/** Where the high watermark is, and how many of the leader's records are above it. */
export function watermarkSentence({ roles, logs, highWatermark }: PartitionNow): string {
  if (roles.leader === null) return "No replica leads: clients can neither write nor read.";
  const log = logs.get(roles.leader);
  if (log === undefined || highWatermark === null) return "The leader's log has not been observed yet.";
  const above = log.endOffset - highWatermark;
  return `High watermark ${grouped(highWatermark)}; ${above > 0 ? count(above, "record") : "no record"} above it.`;
}

/** The records that replicas have lost, and those that they are about to lose. */
export function lossSentences(partition: PartitionNow): readonly string[] {
  const doomed = [...partition.logs.values()].flatMap((log) => {
    const records = log.endOffset - partition.sharedEndOf(log);
    return records > 0 ? [`${log.board} has ${count(records, "record")} that the new leader lacks.`] : [];
  });
  return [...partition.removals.map(removalSentence), ...doomed];
}

function removalSentence({ atUs, board, fromOffset, toOffset, cause }: Removal): string {
  const records = `${count(toOffset - fromOffset, "record")} from offset ${grouped(fromOffset)} on`;
  const what = cause === "truncated" ? `deleted ${records}, to match the leader` : `came back without ${records}`;
  return `At ${seconds(atUs)}, ${board} ${what}.`;
}

/** The members with their partitions, and the former members that have not noticed their removal. */
export function memberSentences({ generation, beliefs }: GroupNow): readonly string[] {
  const members = generation?.members ?? [];
  const removed = [...beliefs]
    .filter(([client, partitions]) => partitions.length > 0 && !members.some((member) => member.client === client))
    .map(([client, partitions]) => `${client} was removed, but believes that it still has ${numbered(partitions)}.`);
  if (members.length === 0) return ["The group has no members.", ...removed];
  if (members.every(({ partitions }) => partitions.length === 0)) {
    return [`The partitions are being divided among ${listed(members.map(({ client }) => client))}.`, ...removed];
  }
  const shares = members.map(({ client, partitions }) => {
    return partitions.length === 0 ? `${client} has no partition` : `${client} reads ${numbered(partitions)}`;
  });
  return [`${shares.join("; ")}.`, ...removed];
}

function numbered(partitions: readonly number[]): string {
  return `${partitions.length === 1 ? "partition" : "partitions"} ${listed(partitions.map(String))}`;
}

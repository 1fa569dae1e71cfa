/** What the user must know before an adoption: what is lost, what changes, and what is left to do. */

import { canGo, type Removal } from "../../../../../device/removal/index.ts";
import { benchCommand } from "../../../../base/advice.ts";
import { listed } from "../../../../base/words.ts";
import { otherKeysAdvice } from "../../../cluster/other-keys.ts";
import { clusterStateOf, partitionsText } from "../../../cluster/redundancy.ts";
import { servedProtocols } from "../../../protocol-ports.ts";
import { type Draft, movedBoards, replacedBoards } from "./draft.ts";
import { answers, type Bootstrap, isSilent, memberIdOf, membersOf, type ObservedCluster } from "./observed.ts";

/** The partitions whose only copy was on a replaced board. */
export function lostRecords(draft: Draft): readonly string[] {
  const replaced = replacedBoards(draft);
  if (replaced.length === 0) return [];
  const loss = `Records are lost with the former data of ${listed(replaced)}`;
  const cure = "Those partitions start again empty. If the former card still works, put it back instead.";
  const partitions = partitionsOnlyOn(replaced, draft);
  if (partitions === null) {
    const list = "No board leads, so they cannot be listed. To see them, first adopt only the boards that have data.";
    return [`${loss}, in all partitions without another replica. ${cure} ${list}`];
  }
  return partitions.length === 0
    ? []
    : [`${loss}: no running member has all of ${partitionsText(partitions)}. ${cure}`];
}

/** While the original is off, an earlier copy of a card looks like a board that has moved. */
export function risksOfCopies(draft: Draft): readonly string[] {
  const returning = returningBoards(draft);
  const moved = movedBoards(draft).flatMap(({ board }) => (returning.includes(board) ? [board] : []));
  const warning = (boards: readonly string[], loss: string): string =>
    `If the card of ${boards.join(" or ")} is a copy, start the original instead. A copy lacks ${loss}.`;
  if (moved.length === 0) return [];
  if (partitionsOnlyOn(moved, draft) === null) return [warning(moved, "the later records that no other board has")];
  return moved.flatMap((board) => {
    const partitions = partitionsOnlyOn([board], draft) ?? [];
    return partitions.length === 0 ? [] : [warning([board], `the later records of ${partitionsText(partitions)}`)];
  });
}

/** The partitions that no other running or returning board has; `null` if there may be some, but no leader lists them. */
function partitionsOnlyOn(boards: readonly string[], draft: Draft): Removal["onlyCopies"] | null {
  const { survey } = draft.observed.cluster;
  if (survey === null) return servedProtocols(draft.bench).some(({ name }) => name === "kafka") ? null : [];
  const cluster = clusterStateOf(survey.statuses, survey.topics);
  return canGo({ ...cluster, up: [...cluster.up, ...returningBoards(draft)] }, boards).onlyCopies;
}

function returningBoards({ adoptions }: Draft): readonly string[] {
  return adoptions.filter(({ role }) => role === "continues").map(({ board }) => board);
}

/** A sentence for each changed address. */
export function addressNotes(draft: Draft): readonly string[] {
  return movedBoards(draft).map(({ board, from, to }) => `The address of ${board} changes from ${from} to ${to}.`);
}

/** Copies of a card share their host name, and at each boot, either may get `NAME.local`. */
export function sharedHostNames({ bench, adoptions }: Draft): readonly string[] {
  return adoptions.flatMap(({ machine: { login, hostName }, board }) => {
    const other = bench.boards.find(({ name, address }) => name !== board && address === `${hostName}.local`);
    if (other === undefined) return [];
    return `Warning: ${login} has the host name of ${other.name}, and may take its address at the next boot. Rename it first.`;
  });
}

/** The members that need an adoption of their own. */
export function absentBoards(draft: Draft, { missing }: Bootstrap): readonly string[] {
  const { observed, others } = draft;
  const founders = others.filter((board) => missing.includes(board));
  const silent = others.filter((board) => !founders.includes(board) && !answers(observed.cluster, board));
  const rekeyed = silent.filter((board) => !isSilent(observed.cluster, board));
  const outdated = movedBoards(draft).length === 0 ? [] : silent.filter((board) => !rekeyed.includes(board));
  return [
    ...(founders.length === 0 ? [] : [`These initial members are still missing: ${founders.join(", ")}.`]),
    ...(rekeyed.length === 0 ? [] : [otherKeysAdvice(rekeyed)]),
    ...outdated.map((board) => `${board} does not answer, and keeps the old addresses. Adopt it when it is back.`),
  ];
}

/** Why the named boards will not vote when the last step ends, and what to do then; `null` if they will. */
export function whyNoVotes(draft: Draft, { missing }: Bootstrap, hasNewKeys: boolean): string | null {
  const { observed, bench, adoptions, others } = draft;
  const separate = bench.brokers.filter(({ name, node }) => name === node).map(({ name }) => name);
  const hasGrown = bench.boards.length > observed.bench.boards.length;
  if (separate.length > 0 && (hasNewKeys || hasGrown || observed.cluster.statuses.size === 0)) {
    return `Start or restart the broker on ${listed(separate)}, with the bench's file and the keys of this folder.`;
  }
  const restored = adoptions.find(({ machine }) => machine.founding?.lineage !== undefined)?.board;
  // The bench's file does not show which boards a recovery has left out.
  if (restored !== undefined && memberIdOf(observed.cluster, restored) === null && others.length > 0) {
    return `${restored} may have been recovered without ${listed(others)}. Before you start them, check "${benchCommand("status")}".`;
  }
  const able = [
    ...adoptions.filter(({ role }) => role === "bootstraps" || role === "continues").map(({ board }) => board),
    ...others.filter((board) => answers(observed.cluster, board) && hasItsVote(observed.cluster, board)),
  ];
  const { voters } = membersOf(observed);
  const absent = voters.filter((board) => !able.includes(board));
  if (2 * absent.length < voters.length) return null;
  const lack = `Without ${listed(absent)}, the cluster has no majority.`;
  if (absent.every((board) => missing.includes(board))) return `${lack} It starts when you have adopted them too.`;
  if (absent.some((board) => observed.cluster.otherKeys.includes(board))) return lack;
  const recover = `"${benchCommand("recover")}" continues from the others, and loses the writes that only they had`;
  return `${lack} Bring them back with their data. If that is gone for good, ${recover}.`;
}

/** A board that has lost its data runs as a new member, which only a majority can admit. */
function hasItsVote(cluster: ObservedCluster, board: string): boolean {
  const status = cluster.statuses.get(board);
  return status === undefined || status.member === memberIdOf(cluster, board);
}

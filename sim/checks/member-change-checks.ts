/**
 * Checks the member changes that leaders append (§4.1): one at a time, with overlapping majorities, and never against
 * an operator's decision.
 */

import { membersOf } from "../../device/raft/configuration.ts";
import type { Configuration, LogIndex, MemberId, Raft } from "../../device/raft/index.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import type { BrokenInvariant } from "./violation.ts";

/** A configuration, and the index of the entry that holds it. */
export type MemberChange = { readonly index: LogIndex; readonly configuration: Configuration };

/** Checks the change from `before` to `next`, appended by a leader that has committed up to `commitIndex`. */
export function checkMemberChange(
  before: MemberChange,
  next: MemberChange,
  commitIndex: LogIndex,
): BrokenInvariant | null {
  if (before.index > commitIndex) {
    const detail = `it changes the members in entry ${next.index}, while the change in entry ${before.index} is not committed`;
    return { invariant: "one change of members at a time", detail, entries: [next.index, before.index] };
  }
  const promoted = promotedAgainstOperator(before.configuration, next.configuration);
  if (promoted !== undefined) {
    const detail = `its entry ${next.index} gives ${promoted} the place back that an operator had taken from it`;
    return { invariant: "what an operator decided lasts", detail, entries: [next.index] };
  }
  const difference = votersReplaced(before.configuration, next.configuration);
  if (difference > 1) {
    const detail = `change ${next.index} replaces ${difference} voters in one step`;
    return { invariant: "configuration safety", detail };
  }
  return null;
}

/** Checks that a change keeps each board's newest identity. `opened` has all identities in the order of their first starts. */
export function checkIdentities(
  before: Configuration,
  next: Configuration,
  opened: ReadonlySet<MemberId>,
): BrokenInvariant | null {
  const [order, present] = [[...opened], membersOf(before)];
  for (const added of membersOf(next).filter((member) => !present.includes(member))) {
    const later = order.slice(order.indexOf(added) + 1);
    const replaced = present.find((member) => boardOf(member) === boardOf(added) && later.includes(member));
    if (replaced !== undefined)
      return { invariant: "no earlier identity replaces a member", detail: `it admits ${added} for ${replaced}` };
  }
  return null;
}

/** A board that becomes a member or a voter although an operator pinned its role. */
function promotedAgainstOperator(before: Configuration, next: Configuration): string | undefined {
  const isMember = (each: Configuration, name: string): boolean => membersOf(each).some((id) => boardOf(id) === name);
  const isVoting = (each: Configuration, name: string): boolean => each.voters.some((id) => boardOf(id) === name);
  return before.pinned.find(
    (name) =>
      next.pinned.includes(name) &&
      ((isVoting(next, name) && !isVoting(before, name)) || (isMember(next, name) && !isMember(before, name))),
  );
}

/** The number of voters added or removed in one step. A joint configuration may replace any number. */
function votersReplaced(before: Configuration, next: Configuration): number {
  if (before.votersOutgoing.length + next.votersOutgoing.length > 0) return 0;
  const removed = before.voters.filter((voter) => !next.voters.includes(voter));
  const added = next.voters.filter((voter) => !before.voters.includes(voter));
  return removed.length + added.length;
}

/** A board uses the latest configuration in its log (§4.1). `compacted` is the one in force before its first entry. */
export function checkConfigurationInForce(raft: Raft, compacted: Configuration | undefined): BrokenInvariant | null {
  let index = raft.lastIndex;
  while (index > raft.baseIndex && raft.entryAt(index)?.kind !== "configuration") index -= 1;
  const entry = raft.entryAt(index);
  const latest = entry?.kind === "configuration" ? entry.configuration : compacted;
  if (JSON.stringify(raft.configuration) === JSON.stringify(latest)) return null;
  const detail = `it uses ${describeMembers(raft.configuration)} instead of ${describeMembers(latest)}`;
  return { invariant: "a board uses the latest configuration in its log", detail };
}

/** Such as `the voters pi-1, pi-2 (learners: pi-3)`. */
export function describeMembers(configuration: Configuration | undefined): string {
  if (configuration === undefined) return "no members";
  const { voters, votersOutgoing, learners, learnersNext, pinned } = configuration;
  const groups = { "outgoing voters": votersOutgoing, learners, "future learners": learnersNext, pinned };
  const others = Object.entries(groups).flatMap(([name, members]) =>
    members.length === 0 ? [] : [` (${name}: ${members.map(boardOf).join(", ")})`],
  );
  return `the voters ${voters.map(boardOf).join(", ")}${others.join("")}`;
}

/** A member's state as plain data, because test runners cannot compare instances with private fields. */

import type { Raft } from "../raft.ts";

/** The fields of a member that tests compare. */
const fields = [
  "id",
  "role",
  "term",
  "votedFor",
  "leader",
  "commitIndex",
  "appliedIndex",
  "lastIndex",
  "lastTerm",
  "durableIndex",
  "snapshotIndex",
  "configuration",
  "configurationIndex",
] as const satisfies readonly (keyof Raft)[];

/** A copy of a member's state. */
export type MemberView = Pick<Raft, (typeof fields)[number]>;

/** Copies the state of a core. */
export function memberView(raft: Raft): MemberView {
  return Object.fromEntries(fields.map((field) => [field, raft[field]])) as MemberView;
}

/** Asserts that no field of the state outlives its reason, as the comments in `state.ts` describe it. */

import { assertInvariant } from "./invariant.ts";
import type { Leadership, State } from "./state.ts";

/** Call at the end of a drain. */
export function assertLifetimes(state: State): void {
  const { role, leader, log, incoming, commitIndex } = state;
  assertInvariant(
    role.name === "follower" ? leader !== state.id : leader === (role.name === "leader" ? state.id : null),
    "the known leader fits the role",
    () => `${leader} on a ${role.name}`,
  );
  assertInvariant(
    state.forwardedReads.size === 0 || (role.name === "follower" && leader !== null),
    "a forwarded read waits for a leader",
    () => `${state.forwardedReads.size} reads on a ${role.name} whose leader is ${leader}`,
  );
  assertInvariant(
    role.name === "leader" || state.electionDeadline < Number.POSITIVE_INFINITY || log.lastPendingSave !== null,
    "an election waits only for a pending save",
    () => `a ${role.name} with an idle disk has no election timer`,
  );
  assertInvariant(
    incoming === null || incoming.index > commitIndex,
    "an incoming snapshot is not committed yet",
    () => `snapshot at ${incoming?.index}, committed up to ${commitIndex}`,
  );
  assertInvariant(
    log.baseIndex <= state.appliedIndex,
    "only applied entries leave the log",
    () => `the log begins after ${log.baseIndex}, applied up to ${state.appliedIndex}`,
  );
  if (role.name === "leader") assertLeadership(state, role);
}

function assertLeadership({ log, commitIndex }: State, { round, confirmedRound, uncommittedBytes }: Leadership): void {
  assertInvariant(
    confirmedRound <= round,
    "only a begun round is confirmed",
    () => `round ${confirmedRound} is confirmed, the latest is ${round}`,
  );
  assertInvariant(
    commitIndex < log.lastIndex ? uncommittedBytes >= 0 : uncommittedBytes === 0,
    "counters of bytes return to zero",
    () => `${uncommittedBytes} uncommitted bytes, committed up to ${commitIndex} of ${log.lastIndex}`,
  );
}

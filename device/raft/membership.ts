/** Membership changes, one at a time (§4). */

import { hasCaughtUp } from "./catching-up.ts";
import { isJoint, isQuorum, isVoter, leaveJoint, planChange, type Target } from "./configuration.ts";
import { assertInvariant } from "./invariant.ts";
import { syncProgress } from "./leadership.ts";
import { appendOwn, becomeFollower, type Leadership, progressOf, type State } from "./state.ts";
import { mostUpToDateFollower, sendTimeoutNow } from "./transfer.ts";
import type { Configuration, LogIndex } from "./types.ts";

/** Starts a change to `target`. `autoLeave`: the leader leaves an intermediate joint configuration automatically. */
export function changeMembers(
  state: State,
  leadership: Leadership,
  target: Target,
  autoLeave: boolean,
): { readonly ok: true; readonly index: LogIndex } | { readonly ok: false; readonly reason: string } {
  const { log } = state;
  if (!mayChange(state))
    return { ok: false, reason: "the last change, or this leader's first entry, is not committed yet" };
  const planned = planChange(log.configuration, target, autoLeave);
  if (!planned.ok) return planned;
  for (const voter of target.voters) {
    if (isVoter(log.configuration, voter)) continue;
    const progress = leadership.progress.get(voter);
    if (progress === undefined) {
      return { ok: false, reason: `${voter} must first be a learner and catch up` };
    }
    if (!hasCaughtUp(state, progress)) {
      return { ok: false, reason: `${voter} still lacks ${log.lastIndex - progress.matchIndex} entries` };
    }
  }
  if (!isQuorumActiveIn(state, leadership, planned.configuration)) {
    return { ok: false, reason: "too few of the new voters answer to commit the change" };
  }
  return { ok: true, index: appendConfiguration(state, leadership, planned.configuration) };
}

/** Appends the initial configuration, unless the log has one. Afterwards it no longer matters which one a host passes. */
export function recordMembers(state: State, leadership: Leadership): void {
  const { configuration, configurationIndex } = state.log;
  if (configurationIndex === 0 && mayChange(state)) appendConfiguration(state, leadership, configuration);
}

/**
 * Whether a quorum of `configuration` replied recently. A configuration is in force as soon as it is in the log, so if
 * its voters cannot commit it, the cluster stops and the change cannot be reverted.
 */
function isQuorumActiveIn(state: State, leadership: Leadership, configuration: Configuration): boolean {
  const since = state.now - state.options.electionTimeoutMaxUs;
  return isQuorum(configuration, state.rules, (voter) => {
    if (voter === state.id) return true;
    const { matchIndex, answeredRound, lastContactAt } = progressOf(leadership, voter);
    // A record starts as active. That suffices for a present voter, whose first reply to a new leader may be on its way.
    const hasReplied = matchIndex > 0 || answeredRound > 0;
    return lastContactAt > since && (hasReplied || isVoter(state.log.configuration, voter));
  });
}

/** Leaves a joint configuration that was entered without `autoLeave`. */
export function leaveJointConfiguration(
  state: State,
  leadership: Leadership,
): { readonly ok: true; readonly index: LogIndex } | { readonly ok: false; readonly reason: string } {
  const { configuration } = state.log;
  if (!isJoint(configuration)) return { ok: false, reason: "the configuration in force is not joint" };
  if (!mayChange(state)) return { ok: false, reason: "the joint configuration is not committed yet" };
  return { ok: true, index: appendConfiguration(state, leadership, leaveJoint(configuration)) };
}

/** Called when the commit index advances: leaves a committed joint configuration, or steps down if it has no vote. */
export function configurationCommitted(state: State, leadership: Leadership): void {
  const { configuration, configurationIndex } = state.log;
  if (configurationIndex > state.commitIndex) return;
  if (isJoint(configuration)) {
    if (configuration.autoLeave && mayChange(state)) appendConfiguration(state, leadership, leaveJoint(configuration));
    return;
  }
  if (!configuration.voters.includes(state.id)) handOverAndStepDown(state, leadership, configuration);
}

/** A leader without a vote in the new configuration hands over to the most up-to-date follower (§4.2.2). */
function handOverAndStepDown(state: State, leadership: Leadership, configuration: Configuration): void {
  const successor = mostUpToDateFollower(leadership, configuration.voters);
  assertInvariant(successor !== null, "a configuration has a voter", () => `${state.id} has no successor`);
  sendTimeoutNow(state, leadership, successor);
  becomeFollower(state, null, "it has no vote in the new configuration");
}

function mayChange(state: State): boolean {
  const { log, rules, commitIndex, term } = state;
  return rules.mayChangeConfiguration(log.configurationIndex, commitIndex, log.termAt(commitIndex), term);
}

function appendConfiguration(state: State, leadership: Leadership, configuration: Configuration): LogIndex {
  const index = state.log.lastIndex + 1;
  appendOwn(state, leadership, { kind: "configuration", index, term: state.term, configuration });
  syncProgress(state, leadership);
  return index;
}

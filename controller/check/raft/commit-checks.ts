/** Checks the committed entries, once all reports are known. */

import { listed } from "../../base/words.ts";
import { mayBeUnreported, mayPrecede, type Reports } from "./boots.ts";
import { type Commit, entryText, type Holding, type Logs, type Removal, type Suspicion } from "./logs.ts";
import { rules } from "./rules.ts";
import type { Earliest } from "./violation.ts";

/** Checks that committed entries are on a majority, and stay there. */
export function checkCommits(reports: Reports, logs: Logs, earliest: Earliest): void {
  for (const removal of logs.removals) checkRemoval(reports, removal, earliest);
  for (const commit of logs.commits) checkMajority(reports, commit, earliest);
}

/** A leader of an earlier term may replace an entry that is committed later, as in Figure 8. */
function checkRemoval(
  { isSampled }: Reports,
  { step, entry, isUndone, followsLeader }: Removal,
  earliest: Earliest,
): void {
  const { event, boot, role, termMin } = step;
  // A sample may show a term that the node has entered only after the removal.
  const lastSample = isSampled ? boot.steps.findLast((each) => each.event.atUs < event.atUs) : undefined;
  const { commit } = entry;
  if (isUndone) return;
  if (role === "leader") {
    earliest.note(event.atUs, () => ({
      property: "leader append-only",
      nodes: [event.node],
      problem: `${event.node} removes ${entryText(entry)} from its log while it leads term ${termMin}.`,
      rule: rules.appendOnly,
      reports: [entry.first.event, event],
    }));
  } else if (commit !== null && commit.term <= (lastSample ?? step).termMin) {
    const committed = commit.step.event;
    earliest.note(Math.max(event.atUs, committed.atUs), () => ({
      property: "a committed entry is never removed",
      nodes: [...new Set([event.node, committed.node])],
      problem: `${event.node} removes ${entryText(entry)} from its log, and ${committed.node} reports it as committed.`,
      rule: rules.conflict,
      reports: [committed, event],
    }));
  } else if (role === "follower" && entry.term > 0 && entry.term === termMin && !step.isRestoring && !followsLeader) {
    // Only a later leader can have a conflicting entry, and this one may count the copy at any time.
    earliest.note(event.atUs, () => ({
      property: "a follower keeps the entries of its leader",
      nodes: [event.node],
      problem:
        `${event.node} removes ${entryText(entry)} from its log, although it has reported no term after ${termMin}. ` +
        `The leader counts each entry that ${event.node} has confirmed towards a majority, and need not send it again.`,
      rule: rules.conflict,
      reports: [(entry.holdings.get(event.node) ?? entry).first.event, event],
    }));
  }
}

/** A node may lose what it reported before saving it, unless the majority needed that copy. */
function checkMajority(reports: Reports, { step: { event, role }, entry, term }: Commit, earliest: Earliest): void {
  if (entry.term === 0) return;
  const { holdings } = entry;
  const { nodes } = reports;
  const isMajority = (some: readonly string[]) => 2 * some.length > nodes.length;
  const holders = nodes.filter((node) => {
    const holding = holdings.get(node);
    return holding !== undefined && holding.term <= term && mayPrecede(reports, holding.first, event);
  });
  const isKept = ({ loss }: Holding) => loss === null || (loss.isRepaired && loss.boot.startUs < event.atUs);
  const possible = nodes.filter((node) => {
    const holding = holdings.get(node);
    return holding !== undefined && holders.includes(node)
      ? isKept(holding)
      : mayBeUnreported(reports, node, event.atUs);
  });
  if (isMajority(possible)) return;
  const losses = holders.flatMap((node) => (possible.includes(node) ? [] : (holdings.get(node)?.loss ?? [])));
  const loss = losses.sort((one, other) => one.boot.startUs - other.boot.startUs).at(-1);
  if (loss === undefined || !isMajority(holders)) {
    const when = reports.lateUs === Infinity ? "in that term" : "by then";
    earliest.note(event.atUs, () => ({
      property: "a committed entry is on a majority",
      nodes: [...new Set([event.node, ...holders])],
      problem: `${event.node} commits ${entryText(entry)}, which only ${listed(holders)} of ${nodes.length} nodes had reported storing ${when}.`,
      rule: role === "leader" ? rules.leaderCommit : rules.followerCommit,
      reports: [entry.first.event, event],
    }));
    return;
  }
  const { node, steps, restoredTerm, startUs } = loss.boot;
  const restart = steps.filter(({ isRestoring }) => isRestoring).map((step) => step.event);
  const state = loss.of === "log" ? "a log without it" : `term ${restoredTerm}`;
  earliest.note(Math.max(event.atUs, restart[0]?.atUs ?? startUs), () => ({
    property: `the ${loss.of} survives a crash`,
    nodes: [...new Set([node, event.node])],
    problem: `${node} had stored ${entryText(entry)}, and reports ${state} after its restart. The majority with which ${event.node} commits the entry needs ${node}.`,
    rule: rules.persist,
    reports: [event, ...restart.slice(0, 3)],
  }));
}

/** Checks a commit of `Logs.counted`. An entry that was committed before, or that all nodes have, is safe (§5.4.2). */
export function checkCounted(
  { nodes, slack }: Reports,
  { step, entry, isUndone }: Suspicion,
  earliest: Earliest,
): void {
  const { event, termMin } = step;
  const sinceUs = (node: string) => entry.holdings.get(node)?.first.event.atUs ?? Infinity;
  const lacking = nodes.filter((node) => sinceUs(node) > event.atUs + slack.reportUs);
  if (isUndone || lacking.length === 0 || (entry.commit?.term ?? 0) < termMin) return;
  earliest.note(event.atUs, () => ({
    property: "only entries of the leader's term are committed by counting",
    nodes: [event.node, ...lacking],
    problem:
      `${event.node} leads term ${termMin}, and commits ${entryText(entry)} before any entry of its own term. ` +
      `A node without it, such as ${lacking[0]}, could win an election with an entry of a later term, and replace it.`,
    rule: rules.ownTerm,
    reports: [entry.first.event, event],
  }));
}

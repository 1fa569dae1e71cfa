/** Checks terms, votes and leaders. */

import { listed } from "../../base/words.ts";
import { type Boot, mayBeUnreported, mayHaveHiddenVote, mayPrecede, type Reports, type Step } from "./boots.ts";
import { type Entry, entryText, type Logs } from "./logs.ts";
import { rules } from "./rules.ts";
import type { Earliest } from "./violation.ts";

/** `last` is the end of the node's log then: `null` if it was empty, and `undefined` if it is uncertain. */
type Moment = { readonly step: Step; readonly term: number; readonly last: Entry | null | undefined };
type Vote = Moment & { readonly candidate: string };

/** Follows the reports of roles and votes. */
export class Elections {
  /** By term. */
  readonly leaders = new Map<number, Moment>();
  readonly #reports: Reports;
  readonly #logs: Logs;
  readonly #earliest: Earliest;
  /** By boot and term. A vote that a crash has erased binds the node only if a leader has counted it, or as `#keptCandidacy`. */
  readonly #votes = new Map<Boot, Map<number, Vote>>();
  readonly #latestRoles = new Map<Boot, Step>();

  constructor(reports: Reports, logs: Logs, earliest: Earliest) {
    this.#reports = reports;
    this.#logs = logs;
    this.#earliest = earliest;
  }

  /** Takes each report of the run, after `Logs.add`. */
  add(step: Step): void {
    const { node, report } = step.event;
    const last = step.isRestoring ? undefined : (this.#logs.logOf(node).at(-1) ?? null);
    if (report.type === "raft_vote") {
      this.#addVote({ step, term: report.term, candidate: report.for, last: step.isLogSettled ? last : undefined });
    } else if (report.type === "raft_role") {
      this.#checkTerm(step);
      if (report.role === "leader") this.#addLeader({ step, term: report.term, last });
    }
  }

  /** Call after `Logs.end`. */
  end(): void {
    for (const votes of this.#votes.values()) for (const vote of votes.values()) this.#checkUpToDate(vote);
    for (const leader of this.leaders.values()) {
      this.#checkMajority(leader);
      this.#checkCompleteness(leader);
    }
  }

  #checkTerm(step: Step): void {
    const { event, boot, termMin } = step;
    const before = this.#latestRoles.get(boot);
    this.#latestRoles.set(boot, step);
    if (before === undefined || before.termMin <= termMin) return;
    this.#earliest.note(event.atUs, () => ({
      property: "terms never fall",
      nodes: [event.node],
      problem: `${event.node} goes back from term ${before.termMin} to term ${termMin}.`,
      rule: rules.laterTerm,
      reports: [before.event, event],
    }));
  }

  #addVote(vote: Vote): void {
    const { step, term, candidate } = vote;
    const { event, boot } = step;
    const votes = this.#votes.get(boot) ?? new Map<number, Vote>();
    const earlier = votes.get(term);
    if (earlier !== undefined && isHalfDone(vote, "later")) return;
    const first = earlier === undefined || isHalfDone(earlier, "earlier") ? vote : earlier;
    this.#votes.set(boot, votes.set(term, first));
    const binding = first.candidate === candidate ? (this.#keptCandidacy(boot, term) ?? first) : first;
    if (binding.candidate !== candidate) {
      const [when, rule] = binding === first ? ["", rules.oneVote] : [" before its restart", rules.persist];
      this.#earliest.note(event.atUs, () => ({
        property: "one vote in a term",
        nodes: [...new Set([event.node, binding.candidate, candidate])],
        problem: `${event.node} votes for ${candidate} in term ${term}, in which it has voted for ${binding.candidate}${when}.`,
        rule,
        reports: [binding.step.event, event],
      }));
    } else if (term > step.termMax) {
      this.#earliest.note(event.atUs, () => ({
        property: "a node is in the latest term that it has seen",
        nodes: [event.node],
        problem: `${event.node} votes in term ${term}, but its latest reported term is ${step.termMin}.`,
        rule: rules.laterTerm,
        reports: [event],
      }));
    }
  }

  /** The node's vote for itself before a restart in the same term. That vote began the term, so the two are saved together. */
  #keptCandidacy(boot: Boot, term: number): Vote | undefined {
    const { boots, slack } = this.#reports;
    const own = boots.get(boot.node) ?? [];
    const before = own[own.indexOf(boot) - 1];
    if (before === undefined || boot.restoredTerm !== term) return undefined;
    const vote = this.#votes.get(before)?.get(term);
    // A program may save them one after the other, and crash in between.
    return vote?.candidate === boot.node && vote.step.handlerEndUs + slack.reportUs < before.endUs ? vote : undefined;
  }

  #addLeader(leader: Moment): void {
    const { event } = leader.step;
    const first = this.leaders.get(leader.term) ?? leader;
    this.leaders.set(leader.term, first);
    const other = first.step.event;
    if (other.node === event.node) return;
    this.#earliest.note(event.atUs, () => ({
      property: "election safety",
      nodes: [event.node, other.node],
      problem: `${other.node} and ${event.node} both lead term ${leader.term}.`,
      rule: `${rules.countVotes} ${rules.oneVote}`,
      reports: [other, event],
    }));
  }

  #votesOf(node: string, term: number): readonly Vote[] {
    return (this.#reports.boots.get(node) ?? []).flatMap((boot) => this.#votes.get(boot)?.get(term) ?? []);
  }

  #checkUpToDate({ step: { event }, term, candidate, last }: Vote): void {
    if (last == null || last.term === 0 || last.term >= term || candidate === event.node) return;
    const [own, again] = this.#votesOf(candidate, term);
    if (own?.last === undefined || own.candidate !== candidate || again !== undefined) return;
    const theirs = own.last ?? { term: 0, index: 0 };
    if (theirs.term > last.term || (theirs.term === last.term && theirs.index >= last.index)) return;
    const theirEnd = own.last === null ? "is empty" : `ends with ${entryText(own.last)}`;
    this.#earliest.note(event.atUs, () => ({
      property: "votes are for logs that are up to date",
      nodes: [event.node, candidate],
      problem:
        `${event.node} votes for ${candidate} in term ${term}. Its own reported log ends with ${entryText(last)}, and that of ` +
        `${candidate} ${theirEnd}. Such a leader can lack committed entries.`,
      rule: rules.upToDate,
      reports: [own.step.event, event],
    }));
  }

  #checkMajority(leader: Moment): void {
    const { nodes } = this.#reports;
    const { term, step } = leader;
    const { event } = step;
    const supports = nodes.map((node) => ({ node, ...this.#supportOf(node, leader) }));
    const isMajority = (some: readonly unknown[]) => 2 * some.length > nodes.length;
    const possible = supports.filter(({ counts }) => counts);
    // Nothing relies on the vote of a single node.
    if (isMajority(possible) || (nodes.length === 1 && supports[0]?.lostIn !== null)) return;
    const losses = supports.flatMap(({ lostIn }) => lostIn ?? []).sort((one, other) => one.startUs - other.startUs);
    const boot = losses.at(-1);
    if (boot === undefined || !isMajority([...possible, ...losses])) {
      const voters = supports.filter(({ counts, lostIn }) => counts || lostIn !== null).map(({ node }) => node);
      const votes = voters.length === 0 ? "no node had" : `of ${nodes.length} nodes only ${listed(voters)} had`;
      this.#earliest.note(event.atUs, () => ({
        property: "a leader has the votes of a majority",
        nodes: [...new Set([event.node, ...voters])],
        problem: `${event.node} leads term ${term}, but ${votes} reported a vote for it in this term.`,
        rule: rules.countVotes,
        reports: [event],
      }));
      return;
    }
    const restart = boot.steps.find((each) => each.event.report.type === "raft_role")?.event ?? event;
    const isTermLost = boot.restoredTerm < term;
    this.#earliest.note(Math.max(event.atUs, restart.atUs), () => ({
      property: isTermLost ? "the term survives a crash" : "the vote survives a crash",
      nodes: [...new Set([boot.node, event.node])],
      problem:
        `${event.node} won term ${term} with the vote of ${boot.node}, which reports ` +
        `${isTermLost ? `term ${boot.restoredTerm}` : "no such vote"} after its restart. It could vote in term ${term} again.`,
      rule: rules.persist,
      reports: [...this.#votesOf(boot.node, term).map((vote) => vote.step.event), event, restart],
    }));
  }

  /** Whether the leader may have counted a vote of `node` that lasts; if not, the restart that lost it, if any. */
  #supportOf(node: string, { term, step }: Moment): { counts: boolean; lostIn: Boot | null } {
    const { event } = step;
    const { boots, slack } = this.#reports;
    let counts = false;
    let lostIn: Boot | null = null;
    let before: Boot | null = null;
    for (const boot of boots.get(node) ?? []) {
      const vote = this.#votes.get(boot)?.get(term);
      const isForLeader = vote?.candidate === event.node;
      const isRestored = boot.restoredTerm > term || (boot.restoredTerm === term && isForLeader);
      if (counts && boot.isComplete && !isRestored) {
        [counts, lostIn] = [false, boot];
        if (boot.startUs > event.atUs) break;
      }
      // The crash may have cut off the reports of this whole term.
      const lastTerm = before?.steps.at(-1)?.termMin ?? Infinity;
      const isCutOff = before !== null && before.endUs <= event.atUs + slack.reportUs && lastTerm <= term;
      const isInTime = isForLeader && mayPrecede(this.#reports, vote.step, event);
      if (isInTime || (isCutOff && boot.restoredTerm > term && boot.isComplete)) [counts, lostIn] = [true, null];
      before = boot;
    }
    const isUnknown =
      this.#votesOf(node, term).length === 0 &&
      (mayBeUnreported(this.#reports, node, event.atUs) || mayHaveHiddenVote(this.#reports, node, step));
    return { counts: counts || isUnknown, lostIn };
  }

  #checkCompleteness({ step: { event }, term, last }: Moment): void {
    if (last === undefined) return;
    const { committed } = this.#logs;
    let common = last;
    while (common !== null && committed[common.index - 1] !== common) common = common.previous;
    const lacking = committed.slice(common?.index ?? 0, (common?.index ?? 0) + 2).find((entry) => entry.term > 0);
    if (lacking?.commit == null || lacking.commit.term >= term) return;
    const commit = lacking.commit.step.event;
    this.#earliest.note(Math.max(event.atUs, commit.atUs), () => ({
      property: "leader completeness",
      nodes: [...new Set([event.node, commit.node])],
      problem: `${event.node} leads term ${term}, but its reported log lacks ${entryText(lacking)}, which ${commit.node} has committed in an earlier term.`,
      rule: rules.upToDate,
      reports: [commit, event],
    }));
  }
}

/**
 * A node may change its term and its vote in two steps, and be held up between them. It then seems to cast the vote of one term in
 * its neighbour. If a candidate counts that vote, it lacks a majority without it.
 */
function isHalfDone({ step, term, candidate }: Vote, neighbour: "earlier" | "later"): boolean {
  if (!step.isAwaiting) return false;
  const votes = step.boot.steps.flatMap(({ event: { atUs, report } }) =>
    report.type === "raft_vote" ? [{ ...report, atUs }] : [],
  );
  const other =
    neighbour === "earlier"
      ? votes.findLast((each) => each.term < term)
      : votes.find((each) => each.term > term && each.atUs <= step.handlerEndUs);
  // The vote from before a crash need not have been reported again.
  return other === undefined ? neighbour === "earlier" && step.boot.isRestart : other.for === candidate;
}

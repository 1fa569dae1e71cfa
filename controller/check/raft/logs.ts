/** The logs of all nodes as one tree of entries, with who held, lost and committed each. Checks what a single report shows. */

import { keyOf } from "../../../device/node/exact-json.ts";
import { committedBy, type RaftReport, type ReportedEntry } from "../../../device/node/raft-reports.ts";
import type { Boot, Reports, Step } from "./boots.ts";
import { commandText, operationOf } from "./commands.ts";
import { rules } from "./rules.ts";
import type { Earliest } from "./violation.ts";

/** An entry, which all logs with the same index and term share. */
export type Entry = ReportedEntry & {
  readonly index: number;
  readonly previous: Entry | null;
  readonly first: Step;
  readonly holdings: Map<string, Holding>;
  /** The first report that it is committed, and the lowest term by which it certainly was. That may be another report's. */
  commit: { readonly step: Step; readonly term: number } | null;
};

/** A report that an entry is committed, and the highest term in which its node may have been. */
export type Commit = { readonly step: Step; readonly entry: Entry; readonly term: number };

/** A node has had an entry. */
export type Holding = {
  /** Its first report of the entry, and the lowest term in which it may have had it. */
  readonly first: Step;
  readonly term: number;
  /** The latest restart that lost the entry or its term, and whether the node has received it again since. */
  loss: { readonly boot: Boot; readonly of: "log" | "term"; isRepaired: boolean } | null;
  removal: Suspicion | null;
};

/** A report about an entry that may prove wrong, unless a later report of the same handler undoes it. */
export type Suspicion = { readonly step: Step; readonly entry: Entry; isUndone: boolean };

/** A node has removed an entry. `followsLeader` if the leader of its term had done so before. */
export type Removal = Suspicion & { readonly followsLeader: boolean };

/** What is known of a node's current boot. */
type NodeLog = {
  readonly boot: Boot;
  readonly entries: Entry[];
  /** The log before the crash; `null` once it was compared with the restored one. */
  beforeCrash: readonly Entry[] | null;
  /** The highest commit index. It is applied when its handler has ended, which may still report the entries. */
  claim: { readonly step: Step; readonly index: number } | null;
  /** How many entries have been noted as committed. */
  committedCount: number;
  /** Its commits of older terms as a leader, since its last one of its own term. */
  counted: Suspicion[];
  /** The entries removed by a handler that was still awaiting an operation when the boot ended. */
  readonly unfinishedRemovals: Entry[];
};

/** Follows the reports of logs and commit indexes. */
export class Logs {
  /** The committed log. If nodes disagree, the entries that were noted first. */
  readonly committed: Entry[] = [];
  /** The commits of all entries, except those that follow another in both time and term. */
  readonly commits: Commit[] = [];
  readonly removals: Removal[] = [];
  /** A leader has committed up to an entry of an older term. */
  readonly counted: Suspicion[] = [];
  /** Set if a single node has appended, committed and compacted entries between two reports. Its log is unknown from then on. */
  hasGap = false;
  readonly #reports: Reports;
  readonly #earliest: Earliest;
  /** By index and term. */
  readonly #entries = new Map<string, Entry>();
  readonly #logs = new Map<string, NodeLog>();
  /** By term. */
  readonly #leaders = new Map<number, string>();

  constructor(reports: Reports, earliest: Earliest) {
    this.#reports = reports;
    this.#earliest = earliest;
  }

  /** A node's latest log; if it had no time to report one after a crash, the log before that. */
  logOf(node: string): readonly Entry[] {
    const log = this.#logs.get(node);
    return log?.beforeCrash ?? log?.entries ?? [];
  }

  /** Takes each report of the run, of any type. */
  add(step: Step): void {
    const { node, report } = step.event;
    const log = this.#logAt(step);
    if (report.type === "raft_role" && report.role === "leader") this.#leaders.set(report.term, node);
    if (!step.isRestoring) this.#compareRestored(log);
    if (isClaimDue(log, step)) this.#applyClaim(log);
    if (report.type === "raft_log") this.#change(log, step, report);
    const index = committedBy(report);
    if (index > (log.claim?.index ?? 0)) log.claim = { step, index };
  }

  /** Call after the last report. */
  end(): void {
    for (const log of this.#logs.values()) this.#endBoot(log);
  }

  #logAt({ boot }: Step): NodeLog {
    const known = this.#logs.get(boot.node);
    if (known?.boot === boot) return known;
    if (known !== undefined) this.#endBoot(known);
    // Only clients rely on a single node. It may lose even a commit, if it had not answered yet.
    if (this.#reports.nodes.length === 1) {
      this.#entries.clear();
      this.committed.length = 0;
      this.commits.length = 0;
    }
    const beforeCrash = known === undefined ? null : this.logOf(boot.node);
    const log = { boot, entries: [], beforeCrash, claim: null, committedCount: 0, counted: [], unfinishedRemovals: [] };
    this.#logs.set(boot.node, log);
    return log;
  }

  #endBoot(log: NodeLog): void {
    const { boot, claim } = log;
    if (boot.isComplete) this.#compareRestored(log);
    if (claim !== null && (boot.endUs >= claim.step.handlerEndUs || this.#isClaimFinal(log))) this.#applyClaim(log);
    // The handler may have meant to write these entries again. If so, the restart must have them.
    for (const entry of log.unfinishedRemovals.sort((one, other) => one.index - other.index)) {
      if (entry.previous === (log.entries.at(-1) ?? null)) log.entries.push(entry);
    }
  }

  /** A pending write cannot replace an entry of the node's term that a majority has. */
  #isClaimFinal({ claim, entries }: NodeLog): boolean {
    if (claim?.step.isAwaiting !== true) return false;
    const entry = entries[claim.index - 1];
    return entry?.term === claim.step.termMin && 2 * entry.holdings.size > this.#reports.nodes.length;
  }

  #compareRestored(log: NodeLog): void {
    const { boot, beforeCrash, entries } = log;
    if (beforeCrash === null) return;
    // The leader may send its term and its entries again so soon after the start that the entries seem restored.
    const term = boot.steps.findLast(({ isRestoring }) => isRestoring)?.termMin ?? 0;
    for (const entry of beforeCrash) {
      const holding = entry.holdings.get(boot.node);
      const removal = holding?.removal?.step;
      // A handler may be about to write a restored entry again.
      const isRestored = entries[entry.index - 1] === entry || (removal?.boot === boot && removal.isAwaiting);
      const of = !isRestored ? "log" : boot.restoredTerm < entry.term ? "term" : null;
      const isRepaired = isRestored && term >= entry.term;
      if (holding !== undefined && of !== null) holding.loss = { boot, of, isRepaired };
      if (holding !== undefined && of === "log") this.#checkLostSnapshot(holding.first, entry, boot);
    }
    log.beforeCrash = null;
  }

  /** No majority needs the entries of an installed snapshot, since they are committed. But the leader has counted them as stored. */
  #checkLostSnapshot({ event, boot, handlerEndUs }: Step, { index }: Entry, { node, startUs }: Boot): void {
    const savedUs = Math.max(event.atUs + this.#reports.slack.reportUs, handlerEndUs);
    if (index !== committedBy(event.report) || boot.endUs <= savedUs) return;
    this.#earliest.note(startUs, () => ({
      property: "the log survives a crash",
      nodes: [node],
      problem: `${node} had installed a snapshot up to entry ${index}, and does not report it after its restart.`,
      rule: rules.snapshot,
      reports: [event],
    }));
  }

  #change(log: NodeLog, step: Step, { from, entries, snapshot }: Extract<RaftReport, { type: "raft_log" }>): void {
    const { event } = step;
    const { node } = event;
    const isBeyond = snapshot !== undefined && from > snapshot.index && snapshot.index > log.entries.length;
    this.hasGap = isBeyond && !step.isRestoring && this.#reports.nodes.length === 1;
    if (this.hasGap) return;
    if (snapshot !== undefined && from > snapshot.index && log.entries[snapshot.index - 1]?.term !== snapshot.term) {
      this.#earliest.note(event.atUs, () => ({
        property: "a snapshot ends with an entry of the log",
        nodes: [node],
        problem: `The snapshot of ${node} ends with entry ${snapshot.index} of term ${snapshot.term}, but no node has reported such an entry.`,
        rule: rules.snapshot,
        reports: [event],
      }));
      return;
    }
    if (from > log.entries.length + 1) {
      const hint = log.boot.isRestart ? "After a restart, report the whole log first. " : "";
      this.#earliest.note(event.atUs, () => ({
        property: "log matching",
        nodes: [node],
        problem: `${node} writes its log from index ${from}, but has reported only ${log.entries.length} entries: the log has a gap.`,
        rule: `${hint}${rules.consistency}`,
        reports: [event],
      }));
      return;
    }
    const replaced = log.entries.splice(from - 1);
    for (const reported of entries) {
      const entry = this.#entryOf(reported, log.entries.at(-1) ?? null, step);
      log.entries.push(entry);
      this.#hold(entry, step);
    }
    for (const entry of replaced.filter((each) => log.entries[each.index - 1] !== each)) {
      const followsLeader = this.#holdingOfLeader(entry, step)?.removal?.isUndone === false;
      const removal = { step, entry, isUndone: log.boot.endUs < step.handlerEndUs, followsLeader };
      if (removal.isUndone && step.isAwaiting) log.unfinishedRemovals.push(entry);
      const holding = entry.holdings.get(node);
      if (holding !== undefined) holding.removal = removal;
      this.removals.push(removal);
    }
  }

  /**
   * A deposed leader may still send appends with its old term, but from its current log, as hashicorp/raft does after a backoff.
   * A follower that is still in that term then rightly copies the changes of a later one.
   */
  #holdingOfLeader(entry: Entry | undefined, step: Step): Holding | undefined {
    return entry?.holdings.get(this.#leaderOf(step) ?? "");
  }

  /** The other node that has led the term of a report. */
  #leaderOf({ event, termMin }: Step): string | undefined {
    const leader = this.#leaders.get(termMin);
    return leader === event.node ? undefined : leader;
  }

  #hold({ holdings }: Entry, step: Step): void {
    const { node, atUs } = step.event;
    // The report of a restored entry may have been cut off by the crash.
    const term = step.isRestoring ? 0 : step.termBefore;
    const holding = holdings.get(node) ?? { first: step, term, loss: null, removal: null };
    holdings.set(node, holding);
    const { loss, removal } = holding;
    if (loss !== null) loss.isRepaired = true;
    if (removal !== null && atUs <= removal.step.handlerEndUs) removal.isUndone = true;
  }

  #entryOf({ term, command }: ReportedEntry, previous: Entry | null, step: Step): Entry {
    const { event } = step;
    const index = (previous?.index ?? 0) + 1;
    const known = this.#entries.get(`${index} ${term}`);
    if (term > step.termMax && this.#holdingOfLeader(known, step) === undefined) {
      this.#earliest.note(event.atUs, () => ({
        property: "a node is in the latest term that it has seen",
        nodes: [event.node],
        problem: `${event.node} stores entry ${index} of term ${term}, but its latest reported term is ${step.termMin}.`,
        rule: rules.laterTerm,
        reports: [event],
      }));
    }
    const isSame = known !== undefined && keyOf(operationOf(known.command)) === keyOf(operationOf(command));
    if (isSame && known.previous === previous) return known;
    const entry = { index, term, command, previous, first: step, holdings: new Map(), commit: null };
    if (known === undefined) this.#entries.set(`${index} ${term}`, entry);
    else this.#noteMismatch(entry, known, isSame);
    return entry;
  }

  #noteMismatch(entry: Entry, known: Entry, isSameCommand: boolean): void {
    const [{ event }, { event: other }] = [entry.first, known.first];
    const [one, another] = isSameCommand ? [entry.previous, known.previous] : [entry, known];
    this.#earliest.note(event.atUs, () => ({
      property: "log matching",
      nodes: [...new Set([event.node, other.node])],
      problem:
        `Logs with an entry ${entry.index} of term ${entry.term} must be the same up to there. But ${event.node} has ` +
        `${entryText(one)}, and ${other.node} had ${entryText(another)}.`,
      rule: rules.consistency,
      reports: [other, event],
    }));
  }

  /** A commit index beyond the log counts for the entries that arrive later. */
  #applyClaim(log: NodeLog): void {
    if (log.claim === null) return;
    const { step, index } = log.claim;
    const added = log.entries.slice(log.committedCount, index);
    const last = added.at(-1);
    if (last === undefined) return;
    log.committedCount = last.index;
    // The commit index may be one that the node's leader has reached in a later term.
    const ofLeader = this.#logs.get(this.#leaderOf(step) ?? "")?.claim;
    const term = Math.max(step.termMax, ofLeader != null && ofLeader.index >= last.index ? ofLeader.step.termMin : 0);
    for (const entry of added) this.#commit(entry, step, term);
    if (last.term >= step.termMin) {
      for (const each of log.counted.splice(0)) each.isUndone = step.event.atUs <= each.step.handlerEndUs;
    } else if (step.role === "leader" && last.term > 0) {
      const suspicion = { step, entry: last, isUndone: false };
      log.counted.push(suspicion);
      this.counted.push(suspicion);
    }
  }

  #commit(entry: Entry, step: Step, claimedIn: number): void {
    const term = Math.max(claimedIn, entry.term);
    const known = entry.commit;
    const first = known !== null && known.step.event.atUs <= step.event.atUs ? known.step : step;
    entry.commit = { step: first, term: Math.min(known?.term ?? term, term) };
    if (first !== known?.step || term < known.term) this.commits.push({ step, entry, term });
    const other = this.committed[entry.index - 1] ?? entry;
    this.committed[entry.index - 1] = other;
    if (other === entry || other.commit === null) return;
    const one = { entry, step };
    const another = { entry: other, step: other.commit.step };
    const [early, late] = step.event.atUs < another.step.event.atUs ? [one, another] : [another, one];
    this.#earliest.note(late.step.event.atUs, () => ({
      property: "state machine safety",
      nodes: [...new Set([late.step.event.node, early.step.event.node])],
      problem: `${late.step.event.node} commits ${entryText(late.entry)}, but ${early.step.event.node} has committed ${entryText(early.entry)}.`,
      rule: late.step.role === "leader" ? rules.leaderCommit : rules.followerCommit,
      reports: [early.step.event, late.entry.first.event, late.step.event],
    }));
  }
}

/** The next commit also settles a claim, unless a pending write may still replace the entries of an older term that it covers. */
function isClaimDue({ claim, entries }: NodeLog, { event }: Step): boolean {
  if (claim === null) return false;
  const { handlerEndUs, isAwaiting, role, termMin } = claim.step;
  const last = entries[claim.index - 1] ?? entries.at(-1);
  const mayBeReplaced = isAwaiting && role !== "leader" && last?.term !== termMin;
  return event.atUs > handlerEndUs || (event.report.type === "raft_commit" && !mayBeReplaced);
}

/** `entry 3 of term 2 (write 0 = 7)`. */
export function entryText(entry: Entry | null): string {
  return entry === null ? "no entry" : `entry ${entry.index} of term ${entry.term} (${commandText(entry.command)})`;
}

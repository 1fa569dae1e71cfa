/**
 * Sorts the reports of a run by boot, and notes what is certain at each.
 *
 * The reports of one handler come in any order, and a crash or the end of the run may cut off the last ones. The order
 * between nodes is known only in virtual time. In real time, the checks rely on terms for it.
 */

import type { RaftRole } from "../../../device/node/raft-reports.ts";
import type { NodeEvent, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { type AwaitChange, Awaits } from "./awaits.ts";

/** How late reports may be. */
export type Slack = {
  /** The most time between two reports of one handler, unless its node awaits an operation. */
  readonly handlerUs: number;
  /** The most time between a message and the report that describes it, and for the reports after a start. */
  readonly reportUs: number;
};

/** A node's life from a start to the next crash, or to the end of the run. */
export type Boot = {
  readonly node: string;
  readonly isRestart: boolean;
  readonly startUs: number;
  endUs: number;
  readonly steps: Step[];
  readonly awaits: Awaits;
  /** Whether it lived long enough to report the state with which it started. */
  isComplete: boolean;
  /** The term with which it started; `Infinity` if it is unknown. */
  restoredTerm: number;
};

/** A report, and the state of its node. */
export type Step = {
  readonly event: ReportEvent;
  readonly boot: Boot;
  /** Reports until this time may be of the same handler. If the boot ends earlier, some of them may be missing. */
  handlerEndUs: number;
  /** Whether the handler may continue after an asynchronous operation. Never in real time, where that is unknown. */
  isAwaiting: boolean;
  /** The node's term is within these bounds, which differ if the same handler may have changed it. */
  termMin: number;
  termMax: number;
  /** Below `termMin` if another handler may have raised the term between this change and its report. */
  termBefore: number;
  /** `null` if the same handler may have changed it. */
  role: RaftRole | null;
  /** Whether the same handler cannot have changed the log. */
  isLogSettled: boolean;
  /** Whether it may describe the state that the node restored after a crash. */
  isRestoring: boolean;
};

/** The reports of a run. */
export type Reports = {
  readonly nodes: readonly string[];
  readonly slack: Slack;
  /** How long the report of a vote or a copy may follow the report of the node that counted it. `Infinity` in real time. */
  readonly lateUs: number;
  /** Whether nodes report only their state at rest. If several handlers have run since, the last may hide what the others did. */
  readonly isSampled: boolean;
  /** In the order of their arrival. */
  readonly steps: readonly Step[];
  readonly boots: ReadonlyMap<string, readonly Boot[]>;
};

/** The slack of a run. In virtual time, a handler takes only the time of the operations that it awaits. */
export function slackOf(isVirtualTime: boolean, lagUs = 0): Slack {
  const realUs = 1_000_000 + lagUs;
  return isVirtualTime ? { handlerUs: 0, reportUs: 20_000 } : { handlerUs: realUs, reportUs: realUs };
}

/** Collects the reports among the events. */
export function reportsOf(
  nodes: readonly string[],
  events: readonly NodeEvent[],
  slack: Slack,
  awaits: readonly AwaitChange[],
  isSampled: boolean,
): Reports {
  const lastUs = events.reduce((last, { atUs }) => Math.max(last, atUs), 0);
  const boots = new Map(nodes.map((node): [string, Boot[]] => [node, []]));
  const steps: Step[] = [];
  for (const event of events) {
    if (!("node" in event)) continue;
    const { node, atUs } = event;
    const own = boots.get(node) ?? [];
    const boot = own.at(-1);
    if (event.kind === "starts") {
      const unknown = { endUs: lastUs, isComplete: false, restoredTerm: Infinity };
      own.push({ node, isRestart: boot !== undefined, startUs: atUs, steps: [], awaits: new Awaits(), ...unknown });
    }
    if (boot === undefined) continue;
    boot.awaits.add(event);
    if (event.kind === "report") {
      const state = { termMin: 0, termMax: 0, termBefore: 0, role: null, isLogSettled: true, isRestoring: false };
      const step = { event, boot, handlerEndUs: atUs, isAwaiting: false, ...state };
      boot.steps.push(step);
      steps.push(step);
    } else if (event.kind === "starts" || event.kind === "dies" || event.kind === "fails") {
      boot.endUs = Math.min(boot.endUs, atUs);
    }
  }
  for (const change of awaits) {
    const boot = boots.get(change.node)?.findLast(({ startUs }) => startUs <= change.atUs);
    boot?.awaits.add(change);
  }
  for (const boot of [...boots.values()].flat()) {
    noteHandlers(boot, slack);
    noteStart(boot, slack);
    noteEarlierReports(boot, isSampled);
    noteLaterReports(boot);
  }
  return { nodes, slack, lateUs: lateUsOf(steps, events, slack), isSampled, steps, boots };
}

/** Whether another node may have counted the vote or the copy of `step` when it sent the report `counting`. */
export function mayPrecede({ lateUs }: Reports, { event, isRestoring }: Step, counting: ReportEvent): boolean {
  // A crash may have cut off a late report, which the restart then repeats.
  return event.node === counting.node || event.atUs <= counting.atUs + lateUs || (isRestoring && lateUs > 0);
}

/** Whether a crash or the end of the run may have cut off what `node` did until `atUs`, and no restart has repeated it. */
export function mayBeUnreported({ boots, slack }: Reports, node: string, atUs: number): boolean {
  const own = boots.get(node) ?? [];
  const last = own.findLast(({ isComplete }) => isComplete) ?? own[0];
  return last !== undefined && last.endUs <= atUs + slack.reportUs;
}

/** Whether `node` has left a term during the election that ends with `victory`, and so may have voted in it without a report. */
export function mayHaveHiddenVote(reports: Reports, node: string, victory: Step): boolean {
  const { event, boot, termMin: term } = victory;
  const candidacy = boot.steps.find(({ termMin }) => termMin === term) ?? victory;
  const leaving = reports.steps.find((step) => step.event.node === node && step.termMin > term);
  if (!reports.isSampled || leaving === undefined) return false;
  return mayPrecede(reports, candidacy, leaving.event) && mayPrecede(reports, leaving, event);
}

/** In virtual time the order is exact, if all votes and copies were reported in the turns that their messages began. */
function lateUsOf(steps: readonly Step[], events: readonly NodeEvent[], { handlerUs, reportUs }: Slack): number {
  if (handlerUs > 0) return Infinity;
  const arrivals = new Set(events.map((each) => each.kind === "message" && `${each.message.dest} ${each.arrivedUs}`));
  const isLate = ({ event: { node, atUs, report }, role, isRestoring }: Step) => {
    const isCopy = report.type === "raft_log" && role !== "leader" && report.entries.some(({ term }) => term > 0);
    const isVote = report.type === "raft_vote" && report.for !== node;
    return (isCopy || isVote) && !isRestoring && !arrivals.has(`${node} ${atUs}`);
  };
  return steps.some(isLate) ? reportUs : 0;
}

function noteHandlers({ steps, awaits }: Boot, { handlerUs }: Slack): void {
  for (const step of steps) {
    const endUs = awaits.handlerEndUs(step.event.atUs);
    step.isAwaiting = endUs > step.event.atUs;
    step.handlerEndUs = endUs + handlerUs;
  }
}

function noteStart(boot: Boot, { reportUs }: Slack): void {
  const [first] = boot.steps;
  const restoredUs = first === undefined ? Infinity : Math.max(first.event.atUs + reportUs, first.handlerEndUs);
  boot.isComplete = boot.endUs > restoredUs;
  for (const step of boot.steps) step.isRestoring = boot.isRestart && step.event.atUs <= restoredUs;
  // A node may report the term 0 before it loads its state.
  let loadedUs: number | null = null;
  for (const { event, handlerEndUs } of boot.steps) {
    if (event.report.type !== "raft_role") continue;
    if (loadedUs !== null && (boot.restoredTerm > 0 || event.atUs > loadedUs)) return;
    loadedUs ??= handlerEndUs;
    boot.restoredTerm = event.report.term;
  }
}

function noteEarlierReports({ steps }: Boot, isSampled: boolean): void {
  let state: { readonly role: RaftRole | null; readonly term: number } = { role: null, term: 0 };
  let unsettledUs = -Infinity;
  /** The index of the earliest step whose handler may still run. */
  let oldest = 0;
  for (const step of steps) {
    const { atUs, report } = step.event;
    if (report.type === "raft_role") state = report;
    if (report.type === "raft_log") unsettledUs = step.handlerEndUs;
    step.role = state.role;
    step.termMin = state.term;
    step.termMax = step.isRestoring ? Infinity : state.term;
    step.isLogSettled = atUs > unsettledUs;
    while ((steps[oldest]?.handlerEndUs ?? Infinity) < atUs) oldest += 1;
    step.termBefore = isSampled || steps[oldest]?.isAwaiting ? (steps[oldest - 1]?.termMin ?? 0) : state.term;
  }
}

function noteLaterReports({ steps, endUs }: Boot): void {
  let later: Pick<Step, "event" | "role" | "termMin" | "handlerEndUs"> | null = null;
  /** The next change of role or term. */
  let change = { atUs: Infinity, term: 0 };
  let logUs = Infinity;
  for (const step of steps.toReversed()) {
    const { atUs, report } = step.event;
    if (later !== null && (later.role !== step.role || later.termMin !== step.termMin)) {
      const isSameHandler = change.atUs <= later.handlerEndUs;
      change = { atUs: later.event.atUs, term: Math.max(later.termMin, isSameHandler ? change.term : 0) };
    }
    later = { ...step };
    if (report.type === "raft_log") logUs = atUs;
    const isCutOff = endUs < step.handlerEndUs;
    if (isCutOff || logUs <= step.handlerEndUs) step.isLogSettled = false;
    if (isCutOff || change.atUs <= step.handlerEndUs) {
      step.role = null;
      step.termMax = isCutOff ? Infinity : Math.max(step.termMax, change.term);
    }
  }
}

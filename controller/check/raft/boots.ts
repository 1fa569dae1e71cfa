/**
 * Sorts the reports of a run by boot, and notes what is certain at each.
 *
 * The reports of one handler come in any order, and a crash or the end of the run may cut off the last ones. The order
 * between nodes is known only in virtual time. In real time, the checks rely on terms for it.
 */

import type { RaftRole } from "../../../device/node/raft-reports.ts";
import type { NodeEvent, ReportEvent } from "../../../sim/nodes/nodes.ts";

/** How late reports may be. */
export type Slack = {
  /** The most time between two reports of one handler. */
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
  /** Whether it lived long enough to report the state with which it started. */
  isComplete: boolean;
  /** The term with which it started; `Infinity` if it is unknown. */
  restoredTerm: number;
};

/** A report, and the state of its node. */
export type Step = {
  readonly event: ReportEvent;
  readonly boot: Boot;
  /** The node's term is within these bounds, which differ if the same handler may have changed it. */
  termMin: number;
  termMax: number;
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
  /** In the order of their arrival. */
  readonly steps: readonly Step[];
  readonly boots: ReadonlyMap<string, readonly Boot[]>;
};

/** The slack of a run. In virtual time, a handler takes no time. */
export function slackOf(isVirtualTime: boolean, lagUs = 0): Slack {
  const realUs = 1_000_000 + lagUs;
  return isVirtualTime ? { handlerUs: 0, reportUs: 20_000 } : { handlerUs: realUs, reportUs: realUs };
}

/** Collects the reports among the events. */
export function reportsOf(nodes: readonly string[], events: readonly NodeEvent[], slack: Slack): Reports {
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
      own.push({ node, isRestart: boot !== undefined, startUs: atUs, steps: [], ...unknown });
    }
    if (boot === undefined) continue;
    if (event.kind === "report") {
      const step = { event, boot, termMin: 0, termMax: 0, role: null, isLogSettled: true, isRestoring: false };
      boot.steps.push(step);
      steps.push(step);
    } else if (event.kind === "starts" || event.kind === "dies" || event.kind === "fails") {
      boot.endUs = Math.min(boot.endUs, atUs);
    }
  }
  for (const boot of [...boots.values()].flat()) {
    noteStart(boot, slack);
    noteEarlierReports(boot, slack);
    noteLaterReports(boot, slack);
  }
  return { nodes, slack, lateUs: lateUsOf(steps, events, slack), steps, boots };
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

function noteStart(boot: Boot, { handlerUs, reportUs }: Slack): void {
  const restoredUs = (boot.steps[0]?.event.atUs ?? Infinity) + reportUs;
  boot.isComplete = boot.endUs > restoredUs;
  for (const step of boot.steps) step.isRestoring = boot.isRestart && step.event.atUs <= restoredUs;
  // A node may report the term 0 before it loads its state.
  let firstUs: number | null = null;
  for (const { event } of boot.steps) {
    if (event.report.type !== "raft_role") continue;
    if (firstUs !== null && (boot.restoredTerm > 0 || event.atUs > firstUs + handlerUs)) return;
    firstUs ??= event.atUs;
    boot.restoredTerm = event.report.term;
  }
}

function noteEarlierReports({ steps }: Boot, { handlerUs }: Slack): void {
  let state: { readonly role: RaftRole | null; readonly term: number } = { role: null, term: 0 };
  let logUs = -Infinity;
  for (const step of steps) {
    const { atUs, report } = step.event;
    if (report.type === "raft_role") state = report;
    if (report.type === "raft_log") logUs = atUs;
    step.role = state.role;
    step.termMin = state.term;
    step.termMax = step.isRestoring ? Infinity : state.term;
    step.isLogSettled = atUs - logUs > handlerUs;
  }
}

function noteLaterReports({ steps, endUs }: Boot, { handlerUs }: Slack): void {
  let later: Pick<Step, "event" | "role" | "termMin"> | null = null;
  /** The next change of role or term. */
  let change = { atUs: Infinity, term: 0 };
  let logUs = Infinity;
  for (const step of steps.toReversed()) {
    const { atUs, report } = step.event;
    if (later !== null && (later.role !== step.role || later.termMin !== step.termMin)) {
      const isSameHandler = change.atUs - later.event.atUs <= handlerUs;
      change = { atUs: later.event.atUs, term: Math.max(later.termMin, isSameHandler ? change.term : 0) };
    }
    later = { ...step };
    if (report.type === "raft_log") logUs = atUs;
    const isCutOff = endUs - atUs < handlerUs;
    if (isCutOff || logUs - atUs <= handlerUs) step.isLogSettled = false;
    if (isCutOff || change.atUs - atUs <= handlerUs) {
      step.role = null;
      step.termMax = isCutOff ? Infinity : Math.max(step.termMax, change.term);
    }
  }
}

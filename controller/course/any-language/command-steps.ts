/** Divides the transcript of a run of processes into the steps of its nodes. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Message } from "../../../device/node/index.ts";
import { isReport, MalformedReport, ReportReader } from "../../../device/node/raft-reports.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import type { Transcript } from "../../tester/programs/process/transcript.ts";
import type { RecordedRun } from "../../tester/run/result.ts";
import type { NodeStep } from "../diagnosis/journal.ts";
import { receivingText } from "../diagnosis/message-text.ts";

/** A step with its lines on standard error. In real time, it lasts until the node's next message, and includes its timers. */
export type CommandStep = NodeStep & { readonly printed: string[] };

/** The steps of a run. They end with `stop`, if one step has caused the run's failure. */
export type CommandHistory = { readonly steps: readonly CommandStep[]; readonly stop: CommandStep | null };

/** The steps up to the failure: the bench notices that only after other nodes have had further turns. */
export function historyOf(
  { entries }: Transcript,
  { nodes, failure, isFlooded, isVirtualTime }: RecordedRun,
): CommandHistory {
  const steps: CommandStep[] = [];
  const latest = new Map<string, CommandStep>();
  const reports = new ReportReader(nodes);
  const problem = isFlooded === true ? undefined : failure?.message;
  let stop: CommandStep | null = null;
  for (const entry of entries) {
    const step = latest.get(entry.node);
    if (entry.kind === "turn") {
      if (stop !== null) break;
      if (entry.isFirst) reports.restart(entry.node);
      const next = beginStep(entry, steps.length + 1, step, isVirtualTime === true);
      steps.push(next);
      latest.set(entry.node, next);
    }
    if (step === undefined) continue;
    if (entry.kind === "print") step.printed.push(entry.line);
    if (entry.kind === "failure" && entry.problem === problem) stop ??= step;
    if (entry.kind === "output") {
      step.sent.push({ step, place: null, message: entry.message });
      if (problem !== undefined && isRejected(entry.node, entry.message, problem, reports)) stop ??= step;
    }
  }
  return { steps, stop };
}

function beginStep(
  { node, message, isFirst, atMs }: BegunTurn & { readonly atMs: number },
  number: number,
  previous: CommandStep | undefined,
  hasTurns: boolean,
): CommandStep {
  const describe = () => {
    const deed = message === null ? (isFirst ? "starts" : "runs a timer") : receivingText(message);
    return hasTurns ? deed : `${deed}, or later runs a timer`;
  };
  // A process asks anew for its next wake in each turn, so the step that started the timer is unknown.
  const timer = message === null && !isFirst && previous !== undefined ? { step: previous, place: null } : null;
  return { number, node, atMs, describe, message, timer, sent: [], printed: [], worded: (each) => each };
}

/** Whether this message is the subject of `problem`. The bench quotes a wrong answer, and a message without a receiver. */
function isRejected(node: string, message: Message, problem: string, reports: ReportReader): boolean {
  if (!isReport(message)) {
    const quoted = problem.startsWith(`${node} answered`) ? message.body : message;
    return problem.startsWith(`${node} `) && problem.includes(stringifyExact(quoted));
  }
  try {
    reports.read(node, message.body);
    return false;
  } catch (error) {
    if (!(error instanceof MalformedReport)) throw error;
    return error.message === problem;
  }
}

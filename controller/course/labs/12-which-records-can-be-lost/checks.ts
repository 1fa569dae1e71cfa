/** Checks a table of `acks` and `min.insync.replicas`: each cell is safe, or has a fault that loses a record. */

import { type Pictured, pictured, picturedLogs } from "../../../experiment/report/figure.ts";
import { type Check, plainStory } from "../../check.ts";
import { Caller, orStop, Stop } from "../../scenes/caller.ts";
import { caseCheck, type Finding } from "../../scenes/cases.ts";
import { valueText } from "../../scenes/results.ts";
import { recordingOf } from "../../scenes/tracing.ts";
import { type Learner, LearnerMistake } from "../../script/learner.ts";
import { lined, type Recording } from "../../trace/recording.ts";
import type { Trace } from "../../trace/trace.ts";
import type { LogBench } from "../../types.ts";
import {
  type Cell,
  type Fault,
  type FaultStep,
  type PlayedFault,
  playFault,
  quoted,
  replicas,
} from "./event-log-bench.ts";

const minIsrs = [1, 2, 3];
/** Keeps a story on one screen, and a run short. */
const stepsMax = 12;

/** Tests a cell that is marked as safe. It loses a record in every cell in which any fault does. */
const worstSteps: readonly FaultStep[] = [
  { kind: "send", subject: "A" },
  { kind: "cut", subject: "n2" },
  { kind: "wait" },
  { kind: "send", subject: "B" },
  { kind: "cut", subject: "n3" },
  { kind: "wait" },
  { kind: "send", subject: "C" },
  { kind: "destroy", subject: "n1" },
];
const worstFault: Fault = { steps: worstSteps, places: [], stop: null };

/** The check that a row of the table agrees with its three runs. */
export function rowCheck(acks: Cell["acks"]): Check {
  return cellsCheck([acks], "the row agrees with its 3 runs", (cell, fault) => {
    const run = runOf(cell, fault);
    if (fault !== null) return run.lost.length > 0 ? null : whyNotLost(run);
    return run.lost.length === 0 ? null : 'This cell is not safe. Replace "safe" by a fault that loses a record.';
  });
}

/** The check that the faults destroy no board where cables are enough. */
export const cablesCheck: Check = cellsCheck([0, 1], "6 faults cut only cables", (_cell, fault) => {
  const destroys = fault?.steps.some(({ kind }) => kind === "destroy");
  return destroys ? "The fault destroys a node. With these settings, a cable is enough." : null;
});

function cellsCheck(
  rows: readonly Cell["acks"][],
  summary: string,
  judge: (cell: Cell, fault: Fault | null) => string | null,
): Check {
  const check = caseCheck({
    noun: "cell",
    list: () => rows.flatMap(cellsOf),
    run(learner, cell) {
      const recording = recordingOf(learner, replicas);
      const fault = faultOf(learner, cell);
      const problem = fault?.stop?.message ?? judge(cell, fault);
      if (problem === null) return null;
      const shown = fault === null ? showOwnFault(cell, recording) : showFault(cell, fault, recording);
      return { problem, found: `acks=${cell.acks}, min.insync.replicas=${cell.minIsr}`, ...shown, recording };
    },
    summary: () => summary,
    pictureOf: (learner) => (rows.includes("all") ? tableOf(learner) : {}),
  });
  return { ...check, tracePassed };
}

/** Shows the learner's fault for one cell that can lose records. */
function tracePassed(learner: Learner): Trace | undefined {
  const cell: Cell = { acks: 1, minIsr: 1 };
  const recording = recordingOf(learner, replicas);
  const fault = faultOf(learner, cell);
  if (recording === undefined || fault === null || fault.stop !== null) return undefined;
  playFault(cell, fault, recording);
  return recording.end("The run for acks=1 and minIsr1 ends here.");
}

function cellsOf(acks: Cell["acks"]): readonly Cell[] {
  return minIsrs.map((minIsr) => ({ acks, minIsr }));
}

/** Records the calls of a cell's function; `null` for a cell that is marked as safe. */
function faultOf(learner: Learner, cell: Cell): Fault | null {
  learner.journal.clear();
  const steps: FaultStep[] = [];
  const places: (string | null)[] = [];
  const add = (step: FaultStep): void => {
    const problem = whyNotAllowed(step, steps);
    if (problem !== null) throw new LearnerMistake(problem);
    steps.push(step);
    places.push(learner.lineOf());
  };
  const bench: LogBench = {
    send: (subject) => add({ kind: "send", subject }),
    cut: (subject) => add({ kind: "cut", subject }),
    destroy: (subject) => add({ kind: "destroy", subject }),
    heal: () => add({ kind: "heal" }),
    wait: () => add({ kind: "wait" }),
  };
  const caller = new Caller(learner, "the fault");
  const run = () => {
    const entry = entryOf(learner, cell);
    if (entry === "safe") return null;
    entry(caller.observed(bench));
    return { steps, places, stop: null };
  };
  const fault = orStop(() =>
    caller.step(
      () => "starts",
      run,
      () => learner.lineOfCode(`acks=${cell.acks}`),
    ),
  );
  return fault instanceof Stop ? { steps, places, stop: fault } : fault;
}

/** What the learner's table has in a cell. */
function entryOf(learner: Learner, { acks, minIsr }: Cell): "safe" | CallableFunction {
  const { table } = learner.instantiate();
  if (table === undefined)
    throw new LearnerMistake('The table is missing in the file. It begins with "export const table".');
  const entry: unknown = Object(Object(table)[`acks=${acks}`])[`minIsr${minIsr}`];
  if (entry === "safe" || typeof entry === "function") return entry;
  throw new LearnerMistake(
    `table["acks=${acks}"].minIsr${minIsr} is ${valueText(entry)}. It must be "safe", or the name of a function without "()".`,
  );
}

function whyNotAllowed(step: FaultStep, earlier: readonly FaultStep[]): string | null {
  if (earlier.length === stepsMax) return `A fault may have at most ${stepsMax} steps.`;
  if (!("subject" in step)) return null;
  const { kind, subject } = step;
  if (kind === "send") {
    if (typeof subject !== "string" || !/^.{1,40}$/.test(subject)) {
      return `A record is a string of 1 to 40 characters, such as "A". This one is ${valueText(subject)}.`;
    }
    const isRepeated = earlier.some((each) => each.kind === "send" && each.subject === subject);
    return isRepeated ? `"${subject}" was sent before. Give each record its own value.` : null;
  }
  if (!replicas.includes(subject)) return `${valueText(subject)} has no replica. Choose "n1", "n2" or "n3".`;
  const isSecond = kind === "destroy" && earlier.some((each) => each.kind === "destroy");
  return isSecond ? "A fault may destroy only one node." : null;
}

/** The latest runs, by their settings and steps: a change of the file seldom affects all cells. */
const latestRuns = new Map<string, PlayedFault>();
const latestRunsMax = 100;

function runOf(cell: Cell, fault: Fault | null): PlayedFault {
  const played = fault ?? worstFault;
  const key = JSON.stringify([cell, played.steps, played.stop === null]);
  const run = latestRuns.get(key) ?? playFault(cell, played);
  if (latestRuns.size >= latestRunsMax) latestRuns.clear();
  latestRuns.set(key, run);
  return run;
}

function whyNotLost({ done }: PlayedFault): string {
  const reason = done.length === 0 ? "the producer counts no record as written" : `a node still has ${quoted(done)}`;
  return `Nothing is lost: ${reason}. Change the fault or, if no fault can lose a record here, write "safe".`;
}

function showFault(cell: Cell, fault: Fault, recording: Recording | undefined): Omit<Finding, "problem"> {
  const run = recording === undefined ? runOf(cell, fault) : playFault(cell, fault, recording);
  const story = run.story.map(({ text, step }) => ({ text, place: fault.places[step ?? -1] ?? null }));
  fault.stop?.end({ story, recording });
  return { ...picturedLogs(run.logs), story };
}

/** Shows only how the lab's own fault ends, since its steps would give the answer away. */
function showOwnFault(cell: Cell, recording: Recording | undefined): Omit<Finding, "problem"> {
  const record = quoted(runOf(cell, null).lost.slice(-1));
  const before = "The lab tries a fault of its own, with the same steps that you may use.";
  const after = `The producer counts ${record} as written, but in the end no node has it.`;
  recording?.tell(before, [{ from: "producer", to: "n1", label: record }]);
  recording?.set("producer", lined("written:", record));
  for (const name of replicas) recording?.set(name, lined(`lacks ${record}`));
  recording?.tell(after);
  return { story: plainStory([before, after]) };
}

/** The results of the nine runs. */
function tableOf(learner: Learner): Pictured {
  const resultOf = (cell: Cell): string => {
    const fault = faultOf(learner, cell);
    const { lost, done } = runOf(cell, fault);
    const sent = (fault ?? worstFault).steps.filter(({ kind }) => kind === "send").length;
    return lost.length > 0 ? "lost" : `${done.length} kept, ${sent - done.length} refused`;
  };
  const rows = ([0, 1, "all"] as const).map((acks) => [`acks=${acks}`, ...cellsOf(acks).map(resultOf)]);
  return pictured({ kind: "table", headings: ["min.insync.replicas", ...minIsrs.map(String)], rows });
}

/** Checks a table of `acks` and `min.insync.replicas`: each cell is safe, or has a fault that loses a record. */

import { type Pictured, pictured, picturedLogs } from "../../../experiment/report/figure.ts";
import { type Check, type Failure, plainStory } from "../../check.ts";
import { Caller, orStop, Stop } from "../../scenes/caller.ts";
import { valueText } from "../../scenes/results.ts";
import { recordingOf } from "../../scenes/tracing.ts";
import { type Learner, LearnerMistake } from "../../script/learner.ts";
import { lined, type Recording } from "../../trace/recording.ts";
import type { Trace } from "../../trace/trace.ts";
import type { LogBench } from "../../types.ts";
import {
  type Cell,
  type FaultStep,
  type PlayedFault,
  playFault,
  playUnfinished,
  quoted,
  replicas,
} from "./event-log-bench.ts";

const minIsrs = [1, 2, 3];
/** Keeps a story on one screen, and a run short. */
const stepsMax = 12;

/** Tests a cell that is marked as safe. It loses a record in every cell in which any fault does. */
const worstFault: readonly FaultStep[] = [
  { kind: "send", subject: "A" },
  { kind: "cut", subject: "n2" },
  { kind: "wait" },
  { kind: "send", subject: "B" },
  { kind: "cut", subject: "n3" },
  { kind: "wait" },
  { kind: "send", subject: "C" },
  { kind: "destroy", subject: "n1" },
];

/** The calls of a learner's fault, their lines, and the stop if its code has failed after them. */
type Fault = {
  readonly steps: readonly FaultStep[];
  readonly places: readonly (string | null)[];
  readonly stop: Stop | null;
};

/** The check that a row of the table agrees with its three runs. */
export function rowCheck(acks: Cell["acks"]): Check {
  const check = cellsCheck([acks], "the row agrees with its 3 runs", (cell, fault) => {
    const run = runOf(cell, fault);
    if (fault === null) return run.lost.length === 0 ? null : unsafeFailure(cell, run);
    return run.lost.length > 0 ? null : failureOf(cell, fault, whyNotLost(run));
  });
  if (acks !== "all") return check;
  return {
    ...check,
    search(learner) {
      const outcome = check.search(learner);
      return outcome.failure === null ? { ...outcome, ...tableOf(learner) } : outcome;
    },
  };
}

/** The check that the faults destroy no board where cables are enough. */
export const cablesCheck: Check = cellsCheck([0, 1], "6 faults cut only cables", (cell, fault) => {
  if (fault === null || !fault.steps.some(({ kind }) => kind === "destroy")) return null;
  return failureOf(cell, fault, "The fault destroys a node. With these settings, a cable is enough.");
});

function cellsCheck(
  rows: readonly Cell["acks"][],
  summary: string,
  judge: (cell: Cell, fault: Fault | null) => Failure | null,
): Check {
  const repeat = (learner: Learner): Failure | null => {
    for (const cell of rows.flatMap(cellsOf)) {
      const recording = recordingOf(learner, replicas);
      const fault = faultOf(learner, cell);
      if (fault?.stop) return failureOfStop(recording, cell, fault, fault.stop);
      const failure = judge(cell, fault);
      if (failure === null) continue;
      if (recording !== undefined && fault !== null) playFault(cell, fault.steps, { recording, places: fault.places });
      else if (recording !== undefined) recordOutcome(recording, runOf(cell, null), failure);
      return { ...failure, recording };
    }
    return null;
  };
  return {
    repeat,
    tracePassed,
    search(learner) {
      const failure = repeat(learner);
      return { summary: failure?.found ?? summary, failure };
    },
  };
}

/** Shows the learner's fault for one cell that can lose records. */
function tracePassed(learner: Learner): Trace | undefined {
  const cell: Cell = { acks: 1, minIsr: 1 };
  const recording = recordingOf(learner, replicas);
  const fault = faultOf(learner, cell);
  if (recording === undefined || fault === null || fault.stop !== null) return undefined;
  playFault(cell, fault.steps, { recording, places: fault.places });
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
  const steps = fault?.steps ?? worstFault;
  const key = JSON.stringify([cell, steps]);
  const run = latestRuns.get(key) ?? playFault(cell, steps);
  if (latestRuns.size >= latestRunsMax) latestRuns.clear();
  latestRuns.set(key, run);
  return run;
}

function whyNotLost({ done }: PlayedFault): string {
  const reason = done.length === 0 ? "the producer counts no record as written" : `a node still has ${quoted(done)}`;
  return `Nothing is lost: ${reason}. Change the fault or, if no fault can lose a record here, write "safe".`;
}

function failureOf(cell: Cell, fault: Fault, problem: string, { story, logs } = runOf(cell, fault)): Failure {
  const sentences = story.map(({ text, step }) => ({ text, place: fault.places[step ?? -1] ?? null }));
  return { problem, found: nameOf(cell), ...picturedLogs(logs), story: sentences, again: null };
}

function failureOfStop(recording: Recording | undefined, cell: Cell, fault: Fault, stop: Stop): Failure {
  const run = playUnfinished(cell, fault.steps, recording && { recording, places: fault.places });
  const failure = failureOf(cell, fault, stop.message, run);
  const story = [...failure.story];
  stop.end({ story, recording });
  return { ...failure, story, recording };
}

/** Omits the steps of the run, which would give the answer away. */
function unsafeFailure(cell: Cell, { lost }: PlayedFault): Failure {
  const story = plainStory([
    "The lab tries a fault of its own, with the same steps that you may use.",
    `The producer counts ${quoted(lost.slice(-1))} as written, but in the end no node has it.`,
  ]);
  const problem = 'This cell is not safe. Replace "safe" by a fault that loses a record.';
  return { problem, found: nameOf(cell), picture: [], story, again: null };
}

/** Shows only how the lab's own fault ends. */
function recordOutcome(recording: Recording, { lost }: PlayedFault, { story: [before, after] }: Failure): void {
  const record = quoted(lost.slice(-1));
  recording.tell(before?.text ?? "", [{ from: "producer", to: "n1", label: record }]);
  recording.set("producer", lined("written:", record));
  for (const name of replicas) recording.set(name, lined(`lacks ${record}`));
  recording.tell(after?.text ?? "");
}

function nameOf({ acks, minIsr }: Cell): string {
  return `acks=${acks}, min.insync.replicas=${minIsr}`;
}

/** The results of the nine runs. */
function tableOf(learner: Learner): Pictured {
  const resultOf = (cell: Cell): string => {
    const fault = faultOf(learner, cell);
    const { lost, done } = runOf(cell, fault);
    const sent = (fault?.steps ?? worstFault).filter(({ kind }) => kind === "send").length;
    return lost.length > 0 ? "lost" : `${done.length} kept, ${sent - done.length} refused`;
  };
  const rows = ([0, 1, "all"] as const).map((acks) => [`acks=${acks}`, ...cellsOf(acks).map(resultOf)]);
  return pictured({ kind: "table", headings: ["min.insync.replicas", ...minIsrs.map(String)], rows });
}

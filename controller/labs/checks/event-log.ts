/** Checks a table of `acks` and `min.insync.replicas`: each cell is safe, or has a fault that loses a record. */

import { type Pictured, pictured, picturedLogs } from "../../report/labs/figure.ts";
import { lined, type Recording } from "../../report/trace/recording.ts";
import { type Check, type Failure, plainStory } from "../check.ts";
import { type Learner, LearnerMistake } from "../learner.ts";
import { printed } from "../printed.ts";
import { type Cell, type FaultStep, type PlayedFault, playFault, quoted, replicas } from "../scenes/event-log-bench.ts";
import { recordingOf } from "../scenes/tracing.ts";
import type { LogBench } from "../types.ts";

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

/** The calls of a learner's fault, and their lines. */
type Fault = { readonly steps: readonly FaultStep[]; readonly places: readonly (string | null)[] };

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
  return failureOf(cell, fault, "The fault destroys a board. With these settings, a cable is enough.");
});

function cellsCheck(
  rows: readonly Cell["acks"][],
  summary: string,
  judge: (cell: Cell, fault: Fault | null) => Failure | null,
): Check {
  const repeat = (learner: Learner): Failure | null => {
    for (const cell of rows.flatMap(cellsOf)) {
      const fault = faultOf(learner, cell);
      const failure = judge(cell, fault);
      if (failure === null) continue;
      const recording = recordingOf(learner, replicas);
      if (recording !== undefined && fault !== null) playFault(cell, fault.steps, { recording, places: fault.places });
      else if (recording !== undefined) recordOutcome(recording, runOf(cell, null), failure);
      return { ...failure, recording };
    }
    return null;
  };
  return {
    repeat,
    search(learner) {
      const failure = repeat(learner);
      return { summary: failure?.found ?? summary, failure };
    },
  };
}

function cellsOf(acks: Cell["acks"]): readonly Cell[] {
  return minIsrs.map((minIsr) => ({ acks, minIsr }));
}

/** Records the calls of a cell's function; `null` for a cell that is marked as safe. */
function faultOf(learner: Learner, { acks, minIsr }: Cell): Fault | null {
  const given: unknown = Object(Object(learner.instantiate()["table"])[`acks=${acks}`])[`minIsr${minIsr}`];
  if (given === "safe") return null;
  if (typeof given !== "function") {
    const cell = `table["acks=${acks}"].minIsr${minIsr}`;
    throw new LearnerMistake(
      `${cell} is ${printed([given])}. It must be "safe", or the name of a function without "()".`,
    );
  }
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
  given(bench);
  return { steps, places };
}

function whyNotAllowed(step: FaultStep, earlier: readonly FaultStep[]): string | null {
  if (earlier.length === stepsMax) return `A fault may have at most ${stepsMax} steps.`;
  if (!("subject" in step)) return null;
  const { kind, subject } = step;
  if (kind === "send") {
    if (typeof subject !== "string" || !/^.{1,40}$/.test(subject)) {
      return `A record is a text of 1 to 40 characters, such as "A". This one is ${printed([subject])}.`;
    }
    const isRepeated = earlier.some((each) => each.kind === "send" && each.subject === subject);
    return isRepeated ? `"${subject}" was sent before. Give each record its own value.` : null;
  }
  if (!replicas.includes(subject)) return `${printed([subject])} has no replica. Choose "n1", "n2" or "n3".`;
  const isSecond = kind === "destroy" && earlier.some((each) => each.kind === "destroy");
  return isSecond ? "A fault may destroy only one board." : null;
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
  const reason = done.length === 0 ? "the producer counts no record as written" : `a board still has ${quoted(done)}`;
  return `Nothing is lost: ${reason}. Change the fault or, if no fault can lose a record here, write "safe".`;
}

function failureOf(cell: Cell, fault: Fault, problem: string): Failure {
  const { story, logs } = runOf(cell, fault);
  const sentences = story.map(({ text, step }) => ({ text, place: fault.places[step ?? -1] ?? null }));
  return { problem, found: nameOf(cell), ...picturedLogs(logs), story: sentences, again: null };
}

/** Omits the steps of the run, which would give the answer away. */
function unsafeFailure(cell: Cell, { lost }: PlayedFault): Failure {
  const story = plainStory([
    "The lab tries a fault of its own, with the same steps that you may use.",
    `The producer counts ${quoted(lost.slice(-1))} as written, but in the end no board has it.`,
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

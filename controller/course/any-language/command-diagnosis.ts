/** Adds to the failure of a program in any language what its stage cannot see: prints, source lines, and causes. */

import { sep } from "node:path";
import { pathToFileURL } from "node:url";
import { shortened } from "../../base/words.ts";
import { wordedFor } from "../../check/raft/wording.ts";
import type { StageCase } from "../../tester/plan/stage-schedule.ts";
import type { ProgramFailure } from "../../tester/programs/failures.ts";
import type { Transcript } from "../../tester/programs/process/transcript.ts";
import type { RecordedRun } from "../../tester/run/result.ts";
import type { Failure } from "../check.ts";
import { causesOf, chainTo, roundOf, stormText } from "../diagnosis/causes.ts";
import { type Diagnosis, withoutAdvice } from "../diagnosis/diagnose.ts";
import { type Origin, printsMax } from "../diagnosis/journal.ts";
import { withNullCommandHint } from "../labs/19-your-own-raft/checks.ts";
import type { Mistake } from "../script/learner.ts";
import { type CommandStep, historyOf } from "./command-steps.ts";
import { firstPlaceIn, readTraceback } from "./traceback.ts";

/** A lab folder at `path`, which a confined program sees as `folder`. */
export type LabPaths = { readonly path: string; readonly folder: string };

/** Why a node has stopped. `printed` has the lines of its last step, without a traceback. */
type Stop = Pick<Failure, "problem" | "facts"> & { readonly place: string | null; readonly printed: readonly string[] };

const callersMax = 2;
const lineLengthMax = 1_000;

/** Explains the failure of a run. Never changes the verdict. */
export function diagnoseRun(failure: Failure, result: RecordedRun, transcript: Transcript, paths: LabPaths): Diagnosis {
  const { steps, stop } = historyOf(transcript, result);
  if (stop === null || result.failure === null) {
    const explained =
      failure.isStorm === true
        ? withRound(failure, steps)
        : (withStuckLock(failure, result, paths) ?? withWarning(failure, steps));
    return { ...explained, ...printsOf(steps, transcript.droppedPrints) };
  }
  const { problem: usual, facts, place, printed } = readStop(stop.node, result.failure, stop.printed, paths);
  // An error of the program is in its own words.
  const problem = facts?.thrown === undefined ? wordedFor(result.library, usual) : usual;
  const story = [...failure.story, { text: `${stop.node} ${stop.describe()}, and stops.`, place }];
  const causes = causesOf("What led to the last step", sinceLastTimer(chainTo(steps, stop)));
  const prints = printsOf(
    steps.with(steps.indexOf(stop), { ...stop, printed: [...printed] }),
    transcript.droppedPrints,
  );
  return { ...withoutAdvice(failure), problem, facts, place, story, ...causes, ...prints };
}

/** Explains a first node that did not get through its start. It is a `Mistake` unless the learner's code is known to have run. */
export function diagnoseStart(failure: ProgramFailure, again: StageCase, paths: LabPaths): Diagnosis | Mistake {
  const node = "n0";
  const { message, lastErrors, ending } = failure;
  const { problem, facts, place, printed } = readStop(node, failure, lastErrors, paths);
  const hasRun = place === null ? ending?.kind === "endless" : !/(?:Syntax|Indentation|Tab)Error/.test(problem);
  if (!hasRun)
    return { problem: message, place, ...(lastErrors.length > 0 && { output: withRelativePaths(lastErrors, paths) }) };
  return {
    problem,
    facts,
    place,
    found: "at the start of the first node",
    picture: [],
    story: [{ text: `${node} starts, and stops.`, place }],
    again,
    prints: printed.map((text) => ({ node, step: "starts", stepNumber: 1, text })),
    earlierPrints: 0,
  };
}

function readStop(
  node: string,
  { message, summary = message, ending }: ProgramFailure,
  errorLines: readonly string[],
  paths: LabPaths,
): Stop {
  const lines = withRelativePaths(errorLines, paths);
  const traceback = ending?.kind === "exited" ? readTraceback(lines, paths.path) : null;
  if (traceback === null) return { problem: summary, place: null, printed: lines };
  const [place = null, ...callers] = new Set(traceback.places);
  const calls = callers.length === 0 ? "" : ` (called from ${callers.slice(0, callersMax).join(", from ")})`;
  const thrown = withNullCommandHint(`${shortened(traceback.error, lineLengthMax)}${calls}`, lines.join("\n"));
  const problem = `${node} stopped with an error: ${thrown}`;
  return { problem, facts: { thrown }, place, printed: lines.slice(0, -traceback.length) };
}

function withRound(failure: Failure, steps: readonly CommandStep[]): Failure {
  const round = roundOf(steps);
  const causes = causesOf("One round of what repeats", sinceLastTimer(round));
  return { ...withoutAdvice(failure), problem: stormText(round) + failure.problem, ...causes };
}

function withStuckLock(failure: Failure, { stuckLock }: RecordedRun, paths: LabPaths): Failure | null {
  if (stuckLock === undefined) return null;
  const place = firstPlaceIn(stuckLock, paths.path);
  return { ...failure, problem: `${failure.problem} ${stuckLock}`, place };
}

/** The libraries only warn of what a program may do on purpose, such as ignoring a message. */
function withWarning(failure: Failure, steps: readonly CommandStep[]): Failure {
  for (const step of steps) {
    const warning = step.printed.find((line) => /^\S+ has (?:no handler for|a warning:) /.test(line));
    if (warning === undefined) continue;
    const causes = {
      title: warning.includes(" has no handler for ") ? "A message was ignored" : "The step with the warning",
      steps: [{ text: `${step.node} ${step.describe()}.`, place: null }],
    };
    return { ...failure, problem: `${failure.problem} ${warning}`, causes };
  }
  return failure;
}

/** The causes begin at the last timer, whose origin is unknown. */
function sinceLastTimer(origins: readonly Origin[]): readonly Origin[] {
  return origins.slice(origins.findLastIndex((origin) => !("message" in origin)) + 1);
}

/** The last lines that these steps have printed. */
export function printsOf(steps: readonly CommandStep[], dropped: number): Pick<Diagnosis, "prints" | "earlierPrints"> {
  const all = steps.flatMap((step) => step.printed.map((line) => ({ step, line })));
  const prints = all.slice(-printsMax).map(({ step, line }) => ({
    node: step.node,
    step: step.describe(),
    stepNumber: step.number,
    text: shortened(line, lineLengthMax),
  }));
  return { prints, earlierPrints: dropped + all.length - prints.length };
}

function withRelativePaths(lines: readonly string[], { folder }: LabPaths): readonly string[] {
  return lines.map((line) => line.replaceAll(`${pathToFileURL(folder)}/`, "").replaceAll(folder + sep, ""));
}

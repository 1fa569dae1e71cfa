/** Labs 19 and 23: the stages of a learner's Raft. */

import type { Json } from "../../../device/json.ts";
import type { Program } from "../../../device/node/index.ts";
import { MalformedReport } from "../../../device/node/raft-reports.ts";
import { count, seconds } from "../../base/words.ts";
import type { RaftProperty } from "../../check/raft/violation.ts";
import { meshBench } from "../../programs/node-bench.ts";
import {
  drawnCase,
  runInProcess,
  type StageFailure,
  searchStage,
  stageSettings,
  tryCase,
} from "../../programs/stages/in-process.ts";
import { reportedFigures, reportedPicture } from "../../report/trial/reported-picture.ts";
import { type StageName, stageNames } from "../../workload/stages/names.ts";
import type { StageCase } from "../../workload/stages/schedule.ts";
import { type Check, type Failure, type Outcome, plainStory } from "../check.ts";
import { beat } from "../judge/pulse.ts";
import { functionOf, type Learner, LearnerMistake } from "../learner.ts";
import { handlersFrom, learnersProgram, sendingOf } from "../learners-program.ts";
import { ReportedRecording } from "../scenes/raft-recordings.ts";

/** With its margin, the picture fits into a narrow terminal. */
const pictureColumns = 64;
/** Every stage demands this besides its own promise. */
const progressPromise = "nodes make progress while a majority can reach each other";
/** These end a run as a lack of progress does, but belong to the promise of their stage. */
const costs: readonly RaftProperty[] = ["a follower catches up in few round trips", "the saved state stays small"];

/** Creates the check of a stage. */
export function stageCheck(stage: StageName): Check {
  const failureOf = (learner: Learner, stageCase: StageCase) => {
    const failure = orThrow(
      learner,
      tryCase(programOf(learner), stageCase, { shrinks: learner.tracedLines === undefined }),
    );
    return failure && { ...shownFailure(failure), recording: learner.tracedLines && record(learner, failure) };
  };
  return {
    search(learner) {
      const { runs, failure } = searchStage(programOf(learner), stage);
      return stageOutcome(runs, orThrow(learner, failure));
    },
    repeat: (learner, again) => failureOf(learner, again as StageCase),
    runAgain: (learner, again) => tryCase(programOf(learner), again as StageCase),
    trySeed: (learner, seed) => failureOf(learner, drawnCase(stage, seed)),
  };
}

/** The stage of a check such as `raft-elect`. */
export function stageOf(check: string): StageName {
  const stage = stageNames.find((name) => check === `raft-${name}`);
  if (stage === undefined) throw new RangeError(`The check "${check}" is not a stage.`);
  return stage;
}

/** The result of a stage, as the labs show it. */
export function stageOutcome(runs: number, failure: StageFailure | null): Outcome {
  if (failure === null) return { summary: `holds in all ${count(runs, "run")}`, failure };
  const shown = shownFailure(failure);
  return { summary: shown.found, failure: shown };
}

/** Adds a hint if `error` may come from an entry without a command, which earlier starting files did not skip. */
export function withNullCommandHint(problem: string, error = problem): string {
  const isPython = /command\["body"\].*'NoneType' object is not subscriptable/s.test(error);
  // Each browser has its own words for this error.
  if (!isPython && !/null \(reading 'body'\)|command is null|null .*command\.body/.test(error)) return problem;
  const line = isPython ? "if command is None: continue" : "if (command === null) continue;";
  const hint = `An entry of a leader's own has no command. Skip it in \`commit\`, before \`execute\` is called: \`${line}\``;
  return `${problem}\n\n${hint}`;
}

function shownFailure({ stageCase, property, problem, rule, story, result, violation }: StageFailure): Failure {
  const { nodeCount, schedule, seed } = stageCase;
  const raft = { result, violation, bench: meshBench(result.nodes) };
  return {
    problem: `Broken: "${property}". ${problem}`,
    ...(violation !== null &&
      violation === result.stage?.stall &&
      !costs.includes(violation.property) && { promise: progressPromise }),
    ...(rule !== null && { rule }),
    found: `${nodeCount} nodes, ${schedule === "none" ? "no fault" : `the schedule ${schedule}`}, seed ${seed}`,
    picture: reportedPicture(raft, pictureColumns, (_, text) => text),
    figures: reportedFigures(raft),
    story: plainStory(story.map(timed)),
    again: stageCase satisfies Json,
  };
}

function record(learner: Learner, { stageCase, story, result, violation }: StageFailure): ReportedRecording {
  const witness = new ReportedRecording(
    { ids: result.nodes, describe: (message) => sendingOf(message, learner) },
    story.map((step) => ({ ...step, text: timed(step) })),
    violation?.atUs ?? Number.POSITIVE_INFINITY,
  );
  runInProcess({ ...stageSettings(stageCase, false), witness }, programOf(learner));
  return witness;
}

function timed({ atUs, text }: StageFailure["story"][number]): string {
  return `${seconds(atUs)}: ${text}`;
}

function programOf(learner: Learner): Program {
  return learnersProgram(learner, (node) => {
    const handlers = handlersFrom(functionOf<Program>(learner, "default")(node), []);
    const { cas } = handlers;
    if (cas === undefined) return handlers;
    // A run with a thousand swaps takes longer than the watchdog waits.
    const beating: typeof cas = (body, request) => {
      beat();
      return cas(body, request);
    };
    return { ...handlers, cas: beating };
  });
}

/** An error of the learner's code is shown with its line, and needs no story. */
function orThrow(learner: Learner, failure: StageFailure | null): StageFailure | null {
  const crash = failure?.result.events.find((event) => event.kind === "fails");
  if (crash === undefined) return failure;
  const { error } = crash;
  if (!(error instanceof Error)) throw error;
  error.message = withNullCommandHint(error.message);
  // A node also fails outside of the learner's lines, for example at a message without a handler.
  throw error instanceof MalformedReport || learner.lineOf(error) === null ? new LearnerMistake(error.message) : error;
}

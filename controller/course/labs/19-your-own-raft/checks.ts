/** Labs 19 and 23: the stages of a learner's Raft. */

import type { Json } from "../../../../device/json.ts";
import { copyOfFields } from "../../../../device/node/copy.ts";
import type { Node, Program } from "../../../../device/node/index.ts";
import { isReport, MalformedReport, ReportReader } from "../../../../device/node/raft-reports.ts";
import { count, listed, seconds } from "../../../base/words.ts";
import { meshBench } from "../../../tester/plan/node-bench.ts";
import { type StageName, stageNames } from "../../../tester/plan/stage-names.ts";
import type { StageCase } from "../../../tester/plan/stage-schedule.ts";
import { reportedFigures, reportedPicture } from "../../../tester/report/reported-picture.ts";
import {
  drawnCase,
  runInProcess,
  type StageFailure,
  searchStage,
  stageSettings,
  tryCase,
} from "../../../tester/stages/in-process.ts";
import { type Check, type Failure, type Outcome, outcomeOf } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { loadProbed, worldRecordingOf } from "../../scenes/tracing.ts";
import { functionOf, type Learner, LearnerMistake } from "../../script/learner.ts";
import { handlersFrom, learnersProgram } from "../../script/learners-program.ts";
import { blameCallerOf } from "../../script/places.ts";
import { raftLooks, raftRules, violationIn } from "./raft-rules.ts";
import { withUnreportedChange } from "./unreported-change.ts";

/** With its margin, the picture fits into a narrow terminal. */
const pictureColumns = 64;
/** Every stage demands this besides its own promise. */
const progressPromise = "nodes make progress while a majority can reach each other";
/** No missing report explains these: an error of the program, and the clients' history. */
const selfEvident = ["program", "linearizable"];

/** Creates the check of a stage. */
export function stageCheck(stage: StageName): Check {
  const failureOf = (learner: Learner, stageCase: StageCase) => {
    const failure = tryCase(programOf(learner), stageCase, { shrinks: learner.tracedLines === undefined });
    return failure && { ...shownFailure(failure), recording: record(learner, failure) };
  };
  return {
    search(learner) {
      const { runs, failure } = searchStage(programOf(learner), stage);
      return stageOutcome(runs, failure);
    },
    repeat: (learner, again) => failureOf(learner, again as StageCase),
    runAgain: (learner, again) => tryCase(programOf(learner), again as StageCase),
    explain(learner, found) {
      const failure = { ...found, problem: withNullCommandHint(found.problem) };
      return mayLackReport(failure) ? withUnreportedChange(failure, loadProbed(learner.bundle), programOf) : failure;
    },
    seeds: { early: 0, late: 10, text: "runs with random schedules" },
    trySeed: (learner, seed) => failureOf(learner, drawnCase(stage, seed)),
    playing: {
      usual: { ids: ["n0", "n1", "n2"] },
      rulesOf: (learner, { ids }) => raftRules(programOf(learner), ids, stage),
    },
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
  return outcomeOf(failure && shownFailure(failure), `holds in all ${count(runs, "run")}`);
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

/** A missing handler counts, since it hides what the steps before it lack. */
function mayLackReport({ facts: { property, isMissingHandler } = {} }: Failure): boolean {
  return isMissingHandler === true || (property !== undefined && !selfEvident.includes(property));
}

function shownFailure({ stageCase, property, problem, rule, story, result, violation }: StageFailure): Failure {
  const { nodeCount, schedule, seed } = stageCase;
  const raft = { result, violation, bench: meshBench(result.nodes) };
  const isStorm = property === "program" && result.isFlooded === true;
  // The diagnosis shows a whole round of a storm, in place of its last message and a guess.
  const programProblem = isStorm ? (result.failure?.summary ?? problem) : problem;
  return {
    problem: property === "program" ? programProblem : `Broken: "${property}". ${problem}`,
    facts: { property },
    isStorm,
    ...(violation?.stuck !== undefined && { promise: progressPromise }),
    ...(violation !== null && { endMs: violation.atUs / 1_000 }),
    ...(rule !== null && { rule }),
    found: `${nodeCount} nodes, ${schedule === "none" ? "no fault" : `the schedule ${schedule}`}, seed ${seed}`,
    picture: reportedPicture(raft, pictureColumns, (_, text) => text),
    figures: reportedFigures(raft),
    story: [
      { text: `${listed(result.nodes)} start.`, place: null },
      ...story.map(({ atUs, text }) => ({ text: `${seconds(atUs)}: ${text}`, place: null, isCause: true })),
    ],
    again: stageCase satisfies Json,
  };
}

/** Repeats a failing run for its trace, which ends at the violation. */
function record(learner: Learner, failure: StageFailure): Failure["recording"] {
  const ids = failure.result.nodes;
  const witness = worldRecordingOf(learner, { ids, seed: failure.stageCase.seed, ...raftLooks(ids) });
  if (witness === undefined) return undefined;
  witness.violation = learner.journal.history?.violation ?? violationIn(failure);
  runInProcess({ ...stageSettings(failure.stageCase, false), witness }, programOf(learner));
  return witness;
}

/** The learner's Raft as a program for the simulator. */
export function programOf(learner: Learner): Program {
  return learnersProgram(learner, (node) => {
    const given = learner.journal.history === null ? node : withCheckedReports(node);
    const handlers = handlersFrom(functionOf<Program>(learner, "default")(given), []);
    const { cas } = handlers;
    if (cas === undefined) return handlers;
    // A run with a thousand swaps takes longer than others may.
    const beating: typeof cas = (body, request) => {
      beat();
      return cas(body, request);
    };
    return { ...handlers, cas: beating };
  });
}

/** The bench reads reports only after the turn. A diagnosis needs the error at the line that sends one. */
function withCheckedReports(node: Node): Node {
  const reports = new ReportReader(node.ids);
  const sendUnchecked = node.send;
  const send: Node["send"] = (dest, body) => {
    sendUnchecked(dest, body);
    try {
      if (isReport({ src: node.id, dest, body })) reports.read(node.id, copyOfFields(body));
    } catch (error) {
      // In the starting file, all reports go through one function.
      throw error instanceof MalformedReport ? blameCallerOf("report", new LearnerMistake(error.message)) : error;
    }
  };
  return Object.assign(node, { send });
}

/** Checks a learner's experiment: it must show how long no board answers, in the simulator and on a real bench. */

import type { Bench } from "../../../../hardware/model.ts";
import { formatDurationUs } from "../../../../sim/kernel/duration.ts";
import { adrift } from "../../../base/invocation.ts";
import { painter } from "../../../base/paint.ts";
import { capitalized, count, ordinal, seconds } from "../../../base/words.ts";
import type { FaultSpan } from "../../../experiment/analysis/chronicle.ts";
import type { ConcludedRun } from "../../../experiment/analysis/conclude.ts";
import { simulateAndConclude } from "../../../experiment/analysis/whole-run.ts";
import type { Experiment } from "../../../experiment/model.ts";
import { faultSentence, healSentence } from "../../../experiment/report/fault-words.ts";
import { drawLanes } from "../../../experiment/report/lanes.ts";
import { type Check, type Failure, type Outcome, outcomeOf, plainStory, type Sentence } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import type { Learner } from "../../script/learner.ts";
import { drawGaps, gapOf, waitOf } from "./gap.ts";
import type { LearnersExperiment } from "./learners-experiment.ts";

/** Each of these seeds elects a different leader. */
const seeds = [1, 2, 3];

/** The check that the experiment interrupts the service, and expects the right length of the gap. */
export const gapCheck: Check = {
  search(learner) {
    const lengthsUs: number[] = [];
    for (const seed of seeds) {
      const run = runExperiment(learner, seed);
      const failure = failureOf(learner, run, seed);
      if (failure !== null) return outcomeOf(failure);
      lengthsUs.push(gapOf(run)?.answeredAgainUs ?? 0);
    }
    const [shortest, longest] = [Math.min(...lengthsUs), Math.max(...lengthsUs)].map(seconds);
    return {
      summary: `in ${count(seeds.length, "run")}, no board answers for ${shortest} to ${longest}`,
      failure: null,
    };
  },
  repeat: (learner, again) => failureOf(learner, runExperiment(learner, Number(again)), Number(again)),
};

/** The check that the same experiment has run on a real bench. Shows both gaps. */
export const secondBenchCheck: Check = {
  search(learner) {
    const { secondRun } = experimentOf(learner);
    const gap = gapOf(runExperiment(learner, 1));
    const simulated = gap === null ? [] : [["simulator", gap] as const];
    if (secondRun !== null) {
      const { kind, gap } = secondRun;
      const picture = drawGaps([...simulated, [kind, gap]]);
      return { summary: `no board of the ${kind} bench answered ${waitOf(gap)}`, picture, failure: null };
    }
    const problem = "So far, this version of the experiment has run only in the simulator.";
    const command = `${adrift} run my-labs/03-cut-the-leaders-cable/cut.yaml --bench local`;
    return awaitingRun({ problem, found: "no run on a real bench", picture: drawGaps(simulated) }, command, "gap");
  },
  repeat: (learner) => secondBenchCheck.search(learner).failure,
};

/** The result of a check that needs a run of `command`, of which it will show the `subject`. */
export function awaitingRun(failure: Omit<Failure, "story" | "again">, command: string, subject: string): Outcome {
  const steps = ["Open a second terminal in the same folder, and run:", command];
  const story = plainStory([...steps, `When the run has ended, its ${subject} appears here.`]);
  return outcomeOf({ ...failure, story, again: null });
}

/** The bundler has checked the file. */
function experimentOf(learner: Learner): LearnersExperiment {
  return learner.instantiate() as LearnersExperiment;
}

function runExperiment(learner: Learner, seed: number): ConcludedRun {
  const { experiment, bench } = experimentOf(learner);
  return simulate(experiment, bench, seed);
}

/** Runs an experiment in the simulator, and shows the judge that it is not stuck. */
export function simulate(experiment: Experiment, bench: Bench, seed: number): ConcludedRun {
  const shouldContinue = (): boolean => {
    beat();
    return true;
  };
  return simulateAndConclude(experiment, bench, { seed, shouldContinue });
}

/** The timeline of a run. With its margin, it fits into 80 columns. */
export function lanesOf(run: ConcludedRun): readonly string[] {
  return drawLanes(run, 76, painter(false));
}

function failureOf(learner: Learner, run: ConcludedRun, seed: number): Failure | null {
  const problem = problemOf(run);
  if (problem === null) return null;
  return {
    problem,
    found: `in the ${ordinal(seeds.indexOf(seed) + 1)} of ${count(seeds.length, "run")}`,
    picture: lanesOf(run),
    story: storyOf(run, experimentOf(learner)),
    again: seed,
  };
}

/** What the learner has to change next; `null` if the run shows the gap. */
function problemOf(run: ConcludedRun): string | null {
  const { chronicle, experiment, judgement } = run;
  const [fault] = chronicle.faults;
  const gap = gapOf(run);
  if (fault?.fault.kind !== "cut" || gap === null) return "The experiment cuts no cable.";
  const { before, after } = leadersAround(fault, run);
  if (before === null) return "The cable is cut before any board leads.";
  if (before === after) return `${before} still leads, and goes on answering.`;
  if (after === null) return "The cable is whole again before another board leads.";
  const [withinUs] = experiment.expect.flatMap(({ promise, outcome }) =>
    promise.kind === "available" && promise.of === "fault" && outcome === "kept" ? [promise.withinUs] : [],
  );
  if (withinUs === undefined) return "The experiment does not say how long clients may wait after the cut.";
  const within = formatDurationUs(withinUs);
  if (gap.answeredAgainUs === null || gap.answeredAgainUs > withinUs) {
    return `No board answers ${waitOf(gap)}, but the experiment expects an answer within ${within}.`;
  }
  const lastsUs = fault.toUs - fault.fromUs;
  if (withinUs >= lastsUs) {
    return `The cable is whole again after ${seconds(lastsUs)}. So an answer within ${within} does not show that another board took over.`;
  }
  const unmet = judgement.expectations.find(({ met }) => met === false);
  return unmet === undefined ? null : `The run does not meet "${unmet.expects}": ${unmet.detail}`;
}

/** The boards that led when a fault began and when it ended; `null` if none did. */
function leadersAround({ fromUs, toUs }: FaultSpan, { chronicle: { leaderSpans } }: ConcludedRun) {
  const leaderAt = (us: number): string | null =>
    leaderSpans.find((span) => span.fromUs < us && span.toUs >= us)?.board ?? null;
  return { before: leaderAt(fromUs), after: leaderAt(toUs) };
}

/** The faults with the learner's lines, the leaders, and when clients got answers again. */
function storyOf(
  { chronicle, recoveries }: ConcludedRun,
  { file, experiment }: LearnersExperiment,
): readonly Sentence[] {
  const events = [
    ...chronicle.leaderSpans.map(({ board, term, fromUs }) => {
      return { atUs: fromUs, text: `${board} leads, in term ${term}.`, place: null };
    }),
    ...chronicle.faults.flatMap(({ fault, targets, fromUs, toUs }) => {
      const line = experiment.faults.find((each) => each.fault === fault)?.line;
      const place = line === undefined ? null : `${file}:${line}`;
      return [
        { atUs: fromUs, text: faultSentence(fault, targets), place },
        { atUs: toUs, text: healSentence(fault, targets), place },
      ];
    }),
    ...recoveries.flatMap(({ answeredAgainUs }) => {
      return answeredAgainUs === null
        ? []
        : [{ atUs: answeredAgainUs, text: "a request that was sent after the cut is answered.", place: null }];
    }),
  ];
  return events
    .sort((one, other) => one.atUs - other.atUs)
    .map(({ atUs, text, place }) => ({ text: `${seconds(atUs).padStart(7)}  ${capitalized(text)}`, place }));
}

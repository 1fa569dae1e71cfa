/** Finds the delay of a goroutine that a failure needs, and adds it to the story. */

import { grouped } from "../../base/words.ts";
import type { GoroutineDelay } from "../programs/host-listener.ts";
import { storyOf } from "../report/story/story.ts";
import { propertyOf, type Search, type StageRun } from "./search.ts";

const gaps: Readonly<Record<string, string>> = {
  start: "at its start",
  lock: "before the lock",
  channel: "before it uses the channel",
  call: "before the call",
  unlocked: "after an Unlock, before the statement",
};

const lesson =
  "A busy machine can stop a goroutine at any line, while messages and timers go on. So check and act under one lock, and do not wait while you hold it.";

/** How many delays the story shows without a proof that they mattered. */
const suspectsMax = 3;

/**
 * Repeats a failing run with only its first delays, and bisects their number. All such runs are the same up to the first
 * delay that one of them lacks, so the last delay of the shortest one that fails has made the difference.
 */
export function* withDecisiveDelay(failed: StageRun, mayContinue: () => boolean): Search<StageRun> {
  const { stageCase, result, judged } = failed;
  const delays = (result.delays ?? []).filter(({ fromUs }) => fromUs <= (judged.violation?.atUs ?? Infinity));
  if (judged.verdict !== "invalid" || delays.length === 0) return failed;
  const startsUs = [-1, ...new Set(delays.map(({ fromUs }) => fromUs))];
  let [passing, failing] = [-1, startsUs.length - 1];
  while (failing - passing > 1) {
    const middle = Math.floor((passing + failing) / 2);
    const lastDelayUs = startsUs[middle] ?? -1;
    const run = mayContinue() ? yield { ...stageCase, lastDelayUs } : null;
    const fails = run?.judged.verdict === "invalid" && propertyOf(run.judged) === propertyOf(judged);
    // A run that has taken another course for another reason shows nothing about the delays that it lacks.
    if (run === null || !isSameUntil(lastDelayUs, run, failed)) return withSuspects(failed, delays);
    if (fails) failing = middle;
    else passing = middle;
  }
  const decisive = delays.filter(({ fromUs }) => fromUs === startsUs[failing]);
  const proof = "the same run without it and the later delays does not have it";
  const finding = `The failure needs the delay at ${placesOf(decisive)}: ${proof}.`;
  // That delay may only have revealed the damage of an earlier one.
  const isEventful = eventfulAmong(decisive, failed).length > 0;
  const earlier = delays.filter(({ fromUs }) => fromUs < (startsUs[failing] ?? -1));
  const suspects = isEventful ? [] : lastOf(eventfulAmong(earlier, failed));
  const suspicion = `An earlier one at ${placesOf(suspects)} may have mattered too: its node changed its role or term meanwhile.`;
  return withDelays(failed, [...suspects, ...decisive], suspects.length > 0 ? `${finding} ${suspicion}` : finding);
}

/** Adds a caveat to a valid run of a program whose threads the stage could not delay. */
export function withDelayCaveat(run: StageRun): StageRun {
  const { result, judged } = run;
  if (result.hasThreads !== true || result.delays !== undefined || judged.verdict !== "valid") return run;
  const caveat =
    "No thread was delayed between two of its steps, so a bug that needs this goes unnoticed. Adrift delays goroutines if you give it the .go file, " +
    "and the program compiles with other types for its locks. If your adrift-rpc.go is older than 0.7.0, copy it again.";
  return { ...run, result: { ...result, remarks: [...(result.remarks ?? []), caveat] } };
}

function isSameUntil(untilUs: number, one: StageRun, other: StageRun): boolean {
  const courseOf = ({ result }: StageRun) =>
    JSON.stringify(
      result.delays
        ?.flatMap(({ node, place, fromUs }) => (fromUs <= untilUs ? `${node} ${place} ${fromUs}` : []))
        .sort(),
    );
  return courseOf(one) === courseOf(other);
}

/** For a run that does not repeat. */
function withSuspects(failed: StageRun, delays: readonly GoroutineDelay[]): StageRun {
  const eventful = eventfulAmong(delays, failed);
  const suspects = lastOf(eventful.length > 0 ? eventful : delays);
  const finding = `The run does not repeat exactly, but a delay at ${placesOf(suspects)} may have mattered.`;
  return withDelays(failed, suspects, finding);
}

/** The delays during which their node has changed its role or term. */
function eventfulAmong(delays: readonly GoroutineDelay[], { result }: StageRun): readonly GoroutineDelay[] {
  const changes = result.events.filter((event) => event.kind === "report" && event.report.type === "raft_role");
  return delays.filter(({ node, fromUs, toUs }) =>
    changes.some(
      (each) => "node" in each && each.node === node && each.atUs > fromUs && each.atUs <= (toUs ?? Infinity),
    ),
  );
}

/** The last few delays with different places. */
function lastOf(delays: readonly GoroutineDelay[]): readonly GoroutineDelay[] {
  const distinct = new Map(delays.map((each) => [each.place, each]));
  return [...distinct.values()].sort((one, other) => one.fromUs - other.fromUs).slice(-suspectsMax);
}

function placesOf(delays: readonly GoroutineDelay[]): string {
  return [...new Set(delays.map(({ place }) => place))].join(" or ");
}

function withDelays(failed: StageRun, delays: readonly GoroutineDelay[], finding: string): StageRun {
  const distinct = [...new Map(delays.map((each) => [`${each.node} ${each.place}`, each])).values()];
  if (distinct.length === 0) return failed;
  const steps = distinct.flatMap((delay) => [
    { atUs: delay.fromUs, text: delayText(delay) },
    ...(delay.toUs === null
      ? []
      : [{ atUs: delay.toUs, text: `That goroutine of ${delay.node} continues at ${delay.place}.` }]),
  ]);
  const story = storyOf(failed);
  const allSteps = [...steps, ...story.steps].sort((one, other) => one.atUs - other.atUs);
  const advice = [story.advice ?? [], finding, lesson].flat().join(" ");
  return { ...failed, story: { ...story, steps: allSteps, advice, delays: distinct } };
}

function delayText({ node, place, before, fromUs, toUs }: GoroutineDelay): string {
  const length = toUs === null || toUs === fromUs ? "" : ` for ${grouped(Math.ceil((toUs - fromUs) / 1_000))} ms`;
  return `A goroutine of ${node} is delayed${length} ${gaps[before] ?? "before the statement"} at ${place}.`;
}

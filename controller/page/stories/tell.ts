/** Finds the moments and facts of a story in its runs. The tab and the tests use the same code. */

import { messageOf } from "../../../device/errors.ts";
import type { Act } from "../../experiment/acts.ts";
import type { Film } from "../film/film.ts";
import { isVote } from "../film/film-message.ts";
import { usualAddress } from "../tab/address.ts";
import { benchFlights } from "../tab/bench/bench-flights.ts";
import type { Branch } from "../tab/branch.ts";
import type { Embedded } from "../tab/embedded.ts";
import { findRun } from "../tab/found-run.ts";
import { type ServiceView, sourceOf } from "../tab/services/service-view.ts";
import { boardFlights, type MessageFilter, withPreviousEntry } from "../tab/travel/board-flights.ts";
import { clientFlights } from "../tab/travel/client-flights.ts";
import type { Flight } from "../tab/travel/flight.ts";
import type { RunDescription } from "../worker/protocol.ts";
import { FilmSearch, required } from "./scene.ts";
import { assertClaims, predictionOf, type StepWords } from "./step-words.ts";
import type { Cue, Found, Part, Step, Story, StoryRun } from "./story.ts";

/** A step with all that it leaves to the run. */
export type ToldStep = StepWords & {
  readonly branch: Branch;
  readonly beside: Branch | null;
  /** The step plays from `fromUs` to `atUs`. A prediction or an act is asked for at `fromUs`. */
  readonly fromUs: number;
  readonly atUs: number;
  readonly spanUs: number;
  readonly service: ServiceView | undefined;
  readonly show: readonly Part[];
  /** What travels while the step plays. */
  readonly flights: readonly Flight[];
  readonly hidesRoles: boolean;
  readonly indexes: readonly number[];
  readonly act: Act | null;
};

/** Simulates a run until a moment. */
export type Simulate = (run: RunDescription, untilUs: number) => Branch | Promise<Branch>;

/** The timeline's span if nothing plays, and the room that it leaves before what does. */
const usualSpanUs = 1_000_000;
const spanFactor = 1.25;

/** How far after the last act a cue may search. */
const cueRangeUs = 2_000_000;

/** Runs a story. Rejects if a moment is missing or a claim is false, so that a story never states what did not happen. */
export async function tell(story: Story, embedded: Embedded, simulate: Simulate): Promise<readonly ToldStep[]> {
  const filmed = Object.entries(story.runs).map(async ([name, each]) => {
    const run = await withCues(describe(each, embedded), each.cues ?? [], simulate);
    return [name, await simulate(run, each.untilUs ?? run.experiment.durationUs)] as const;
  });
  const branches = new Map(await Promise.all(filmed));
  const told: ToldStep[] = [];
  for (const step of story.steps) {
    try {
      told.push(tellStep(story, step, told.at(-1), branches));
    } catch (cause) {
      throw new Error(`Step ${told.length + 1}, “${step.title}”: ${messageOf(cause)}`, { cause });
    }
  }
  return told;
}

function describe(named: StoryRun, embedded: Embedded): RunDescription {
  const { run } = findRun({ ...usualAddress, ...named }, embedded);
  // An address falls back to other runs, and a story must not.
  required(run.experiment.name === named.experiment || null, `experiment ${named.experiment}`);
  required(run.mutant === (named.mutant ?? null) || null, `mutant ${named.mutant}`);
  return run;
}

async function withCues(first: RunDescription, cues: readonly Cue[], simulate: Simulate): Promise<RunDescription> {
  let run = first;
  for (const { at, acts } of cues) {
    const lastUs = run.acts.at(-1)?.atUs ?? 0;
    const atUs = at(new FilmSearch(await simulate(run, lastUs + cueRangeUs), lastUs));
    run = { ...run, acts: [...run.acts, ...acts.map(({ afterUs = 0, ...act }) => ({ ...act, atUs: atUs + afterUs }))] };
  }
  return run;
}

function tellStep(
  { service }: Story,
  step: Step,
  last: ToldStep | undefined,
  branches: ReadonlyMap<string, Branch>,
): ToldStep {
  const branchOf = (name: string): Branch => required(branches.get(name), `name “${name}” in this story`);
  const branch =
    step.run === undefined ? (last?.branch ?? branchOf([...branches.keys()][0] ?? "")) : branchOf(step.run);
  const beside = step.beside === undefined ? null : branchOf(step.beside);
  const lastUs = last?.branch === branch ? last.atUs : null;
  const before = new FilmSearch(branch, lastUs ?? 0, beside);
  const scene = before.at(Math.round(step.at?.(before) ?? before.nowUs));
  const atUs = scene.nowUs;
  for (const { film } of [branch, beside ?? branch]) {
    required(atUs <= film.summary.endUs || null, `moment ${atUs} µs: it ends at ${film.summary.endUs} µs`);
  }
  assertClaims(step.claims?.(scene) ?? {}, `at ${atUs} µs`);
  const startUs = Math.min(atUs, Math.round(step.from?.(scene) ?? lastUs ?? atUs));
  const act = step.act && actOf(step.act, scene.at(step.from === undefined ? before.nowUs : startUs), scene);
  const fromUs = act === undefined ? startUs : act.atUs - 1;
  const playedUs = atUs - fromUs;
  const spanUs = find(step.spanUs ?? (spanFactor * playedUs || (last?.spanUs ?? usualSpanUs)), scene);
  const show = required(step.show ?? last?.show, "picture: the first step needs `show`");
  const text = find(step.text, scene);
  const flights =
    service
      ?.flights(sourceOf(service, branch), fromUs, atUs)
      .filter(({ startUs, endUs }) => startUs < atUs && endUs > fromUs) ??
    raftFlights(branch.film, fromUs, atUs, step, show);
  if (flights.some(({ fate }) => fate === "dropped") && !/\bdrop/.test(text)) {
    throw new Error("The story drops a message, and the text does not explain that.");
  }
  return {
    title: step.title,
    text,
    branch,
    beside,
    fromUs,
    atUs,
    spanUs,
    service,
    show,
    flights,
    hidesRoles: step.hidesRoles ?? false,
    focus: find(step.focus ?? [], scene),
    indexes: find(step.indexes ?? [], scene),
    predict: findPrediction(step, scene),
    act: act ?? null,
  };
}

function raftFlights(film: Film, fromUs: number, toUs: number, step: Step, show: readonly Part[]): readonly Flight[] {
  if (!show.includes("cluster")) return [];
  const isWanted = filterOf(step, show);
  if (show.includes("entryTerm")) {
    return boardFlights(film, fromUs, toUs, isWanted).map((flight) => withPreviousEntry(film, flight));
  }
  // Time cannot slow down for heartbeats while the reader watches the timers.
  const betweenBoards = show.includes("timers")
    ? benchFlights(film, fromUs, toUs, { isWanted, isSlow: ({ kind }) => kind !== "heartbeat", stretchUs: 0 })
    : boardFlights(film, fromUs, toUs, isWanted);
  return [...(show.includes("client") ? clientFlights(film, fromUs, toUs) : []), ...betweenBoards];
}

function filterOf({ messages, hidesReplies, hidesRoles }: Step, show: readonly Part[]): MessageFilter {
  return (message, isNews) => {
    const { kind, isReply } = message;
    if (isReply && hidesReplies) return false;
    if (messages !== undefined) return messages.includes(kind);
    if (!isNews || kind === "other") return false;
    return isVote(message) ? show.includes("terms") : kind !== "heartbeat" || !hidesRoles;
  };
}

function actOf(
  { prompt, button }: NonNullable<Step["act"]>,
  start: FilmSearch,
  scene: FilmSearch,
): NonNullable<ToldStep["act"]> {
  const act = start.nextAct();
  required(act.atUs <= scene.nowUs || null, "act in this step");
  return { ...act, prompt: find(prompt, scene), button: find(button, scene) };
}

function findPrediction({ predict }: Step, scene: FilmSearch): ToldStep["predict"] {
  if (predict === undefined) return null;
  const choices = predict.choices.map(({ text, happens }) => [find(text, scene), happens(scene)] as const);
  return predictionOf(find(predict.question, scene), choices);
}

function find<Value extends string | number | readonly unknown[]>(found: Found<Value>, scene: FilmSearch): Value {
  return typeof found === "function" ? found(scene) : found;
}

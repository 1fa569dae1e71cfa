/** Repeats the run that the page shows, and records it. This happens after the verdict, and cannot change it. */

import type { Body } from "../../../device/node/index.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { Check, Failure } from "../check.ts";
import { diagnose } from "../diagnosis/diagnose.ts";
import { Playground } from "../play/playground.ts";
import type { Rules } from "../play/rules.ts";
import { type Bundle, type Learner, loadLearner } from "../script/learner.ts";
import { sendingOf } from "../script/learners-program.ts";
import { focused } from "../trace/focus.ts";
import type { Violation } from "../trace/marks.ts";
import type { Play } from "../trace/play.ts";
import { excerptOf, lined, Recording } from "../trace/recording.ts";
import type { Trace, TracedMachine } from "../trace/trace.ts";
import { type Looks, WorldRecording, type WorldRecordingSettings } from "../trace/world-recording.ts";
import { withProbes } from "../variables/probes.ts";

/** More do not fit in the cluster view. */
const nodesMax = 13;
const searchedMovesMax = 300;

/** The trace of a failure, or without one of an ordinary run. That also stands in for a failure that cannot be shown. */
export function traceOf(
  check: Check,
  bundle: Bundle,
  failure: Pick<Failure, "problem" | "facts" | "again" | "place" | "shownSteps"> | null,
  hasProbes = true,
): Trace | null {
  if (failure === null && check.playing !== undefined) return traceOfPlay(check, bundle, null);
  const learner = tracedLearner(bundle, hasProbes, check.playing?.looks);
  const { journal } = learner;
  if (failure === null)
    return journal.watch(() => check.tracePassed?.(learner) ?? traceOfUsualCase(check, learner)).result ?? null;
  const { problem, again, shownSteps: stepsMax } = failure;
  const repeated = journal.watch(() => check.repeat(learner, again), {
    stepsMax,
    violation: failure.facts?.violation,
  }).result;
  if (repeated?.play !== undefined) return endingIn(problem, traceOfPlay(check, bundle, repeated.play));
  if (repeated?.recording === undefined) return traceOfPlay(check, bundle, null);
  const isSame =
    stepsMax !== undefined ||
    repeated.problem === problem ||
    diagnose(check, loadLearner(bundle), repeated).problem === problem;
  // Code can notice probes, since they slow it down and change the text of its functions.
  if (!isSame) return hasProbes ? traceOf(check, bundle, failure, false) : traceOfPlay(check, bundle, null);
  const { recording } = repeated;
  // A run in which the code has thrown ends there already.
  if (recording instanceof WorldRecording && recording.failure === null) {
    recording.stuck = failure.facts?.stuck ?? [];
    if (recording.stuck.length === 0 && !recording.isLong)
      recording.violation ??= firstViolation(check, bundle, recording.play, problem);
  }
  const trace = { ...recording.end(problem, failure.place), problem };
  const boards = recording.panels.filter(({ kind }) => kind === "board");
  return recording instanceof WorldRecording && boards.length > nodesMax ? focused(trace, recording.stuck) : trace;
}

/** A long case compares only at its end, so its moves may show an earlier sign of the problem. */
function endingIn(problem: string, played: Trace | null): Trace | null {
  const last = played?.steps.at(-1);
  if (played?.problem === undefined || played.problem === problem || last === undefined) return played;
  return {
    ...played,
    problem,
    steps: played.steps.with(-1, { ...last, notes: [...(last.notes ?? []), played.problem] }),
  };
}

function traceOfUsualCase({ usualCase, repeat }: Check, learner: Learner): Trace | undefined {
  if (usualCase === undefined) return undefined;
  const failure = repeat(learner, usualCase);
  return learner.journal.recording?.end(failure?.problem ?? "The run ends here.");
}

/** Many checks judge a run only at its end. The rules for playing find the turn at which the same problem arises. */
function firstViolation(check: Check, bundle: Bundle, play: Play, problem: string): Violation | null {
  const played = play.moves.length <= searchedMovesMax ? traceOfPlay(check, bundle, play, false) : null;
  const { atUs, turn } = played?.steps.at(-1) ?? {};
  if (played?.problem !== problem || atUs === undefined || turn === undefined) return null;
  return { problem, atUs, evidence: [{ node: turn.node, atUs }] };
}

/** The trace of these moves, or without any of an ordinary run. `null` if the check has no nodes. */
export function traceOfPlay({ playing }: Check, bundle: Bundle, given: Play | null, hasProbes = true): Trace | null {
  if (playing === undefined) return null;
  const learner = tracedLearner(bundle, hasProbes);
  const play = given ?? { seed: 1, moves: [{ kind: "run" }], ...playing.usual };
  return learner.journal.watch(() => {
    const playground = playgroundOf(learner, playing.rulesOf(learner, play), play);
    if (given === null && playing.usual.moves === undefined) sendFirstRequest(playground);
    return playground.end();
  }).result;
}

/** Plays moves with the learner's code, and records its lines and prints. */
export function playgroundOf(learner: Learner, rules: Rules, play: Play): Playground {
  return new Playground({ ...rules, ...linesOf(learner) }, play, (recording) => ifTraced(learner, () => recording));
}

/** Shows each message with the learner's line that sent it. */
export function linesOf(learner: Learner): Looks {
  return { sendingOf: (message) => sendingOf(message, learner) };
}

/** Sends the lab's first request, to the leader if there is one, and lets the nodes run. */
function sendFirstRequest(playground: Playground): void {
  const leader = playground.recording.panels.find(({ look }) => look === "strong")?.name;
  const [request] = playground.choices.nodes.flatMap(({ node, requests }) =>
    node === (leader ?? node) ? requests : [],
  );
  if (request !== undefined) playground.take(request.action);
  playground.take({ kind: "run" });
}

function tracedLearner(bundle: Bundle, hasProbes: boolean, looks?: Looks): Learner {
  return Object.assign(hasProbes ? loadProbed(bundle) : loadLearner(bundle), { tracedLines: new Map(), looks });
}

/** A script that loads only without probes, for example because it uses one of their names, still gets its run. */
export function loadProbed(bundle: Bundle): Learner {
  try {
    return loadLearner(withProbes(bundle));
  } catch {
    return loadLearner(bundle);
  }
}

/** The recording that `create` returns, if the run is traced. It gets what the code prints from now on. */
export function ifTraced<Created extends Recording>(learner: Learner, create: () => Created): Created | undefined {
  const recording = learner.tracedLines && create();
  learner.journal.recording = recording;
  if (recording !== undefined) recording.watcher = learner.watcher?.forNewRun();
  return recording;
}

/** A recording of these boards, if the run is traced. */
export function recordingOf(learner: Learner, boards: readonly string[]): Recording | undefined {
  return ifTraced(learner, () => new Recording(boards));
}

/** The same for a run of `sim/nodes`. */
export function worldRecordingOf(learner: Learner, settings: WorldRecordingSettings): WorldRecording | undefined {
  const limit = settings.ids.length > nodesMax ? { movesMax: 0 } : {};
  return ifTraced(learner, () => new WorldRecording({ ...linesOf(learner), ...settings, ...learner.looks, ...limit }));
}

/** Panels that show what the nodes answer to `request`. */
export function panelOfView(request: Body | null | undefined) {
  return (world: NodeWorld, id: string): Partial<TracedMachine> => {
    const { messages, ...view } = (request && world.peek(id, request)) ?? {};
    if (Array.isArray(messages))
      return lined("has delivered", excerptOf(messages).replace(/^\[|\]$/g, "") || "nothing");
    const fields = Object.entries(view).filter(([name]) => !["type", "in_reply_to", "msg_id"].includes(name));
    return lined(...fields.map(([name, value]) => `${name}: ${excerptOf(value)}`));
  };
}

/** Plays a small program on two nodes, and shows its variables as text. */

import type { Program } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import type { Check } from "../../../course/check.ts";
import { traceOfPlay } from "../../../course/scenes/tracing.ts";
import { type Bundle, functionOf, type Learner } from "../../../course/script/learner.ts";
import { handlersFrom, learnersProgram } from "../../../course/script/learners-program.ts";
import type { Action } from "../../../course/trace/play.ts";
import type { Trace, TracedTurn } from "../../../course/trace/trace.ts";
import type { Entry, Value } from "../../../course/variables/value.ts";
import { bundleOf } from "../../labs/playing.fixture.ts";
import { changesBetween } from "./changes.ts";
import { previewOf, textOf } from "./preview.ts";
import { shownEntries, View } from "./view.ts";

/** A request of this type to n1. */
export function ask(type: string, fields: object = {}): Action {
  return { kind: "request", client: "c1", node: "n1", body: { type, msg_id: 1, ...fields } };
}

function rulesOf(learner: Learner) {
  const program = learnersProgram(learner, (node) => handlersFrom(functionOf<Program>(learner, "default")(node), []));
  return { start: hostOf(program), requestsAt: () => [] };
}

/** The trace of these moves. */
export function played(program: string | Bundle, moves: readonly Action[] = [ask("go")], hasProbes = true): Trace {
  const bundle = typeof program === "string" ? bundleOf(program) : program;
  const check = { playing: { rulesOf } } as unknown as Check;
  const trace = traceOfPlay(check, bundle, { ids: ["n1", "n2"], seed: 1, moves }, hasProbes);
  if (trace === null) throw new Error("The program has no run.");
  return trace;
}

/** The last turn of a trace, with its variables as the page words them. */
export function lastTurn({ steps }: Trace) {
  const turn: TracedTurn | undefined = steps.findLast((step) => step.turn !== undefined)?.turn;
  if (turn?.variables === undefined) throw new Error("The last turn has no variables.");
  const { state, calls, before = state } = turn.variables;
  const [view, old] = [new View(turn.variables), new View({ state: before })];
  const text = (value: Value | undefined, from = view) =>
    value === undefined ? "none" : textOf(previewOf(value, from).pieces);
  const texts = (entries: readonly Entry[]) =>
    Object.fromEntries(shownEntries({ kind: "object", entries }).map(({ key, value }) => [key, text(value)]));
  return {
    ...turn,
    view,
    state: texts(state),
    locals: calls.map(({ name, locals, given }) => [name, texts([...given, ...locals])]),
    changes: changesBetween(old, view).map(
      (change) => `${change.label}: ${text(change.before, old)} → ${text(change.after)}`,
    ),
    ranLines: (turn.ran ?? []).map((place) => Number(place.split(":")[1])).sort((one, other) => one - other),
  };
}

/** A trace without all that probes add. */
export function withoutProbed(trace: Trace): Trace {
  const steps = trace.steps.map((step) => {
    if (step.turn === undefined) return step;
    const { variables: _variables, ran: _ran, ranPartly: _ranPartly, lines: _lines, ...turn } = step.turn;
    return { ...step, turn };
  });
  return { ...trace, steps };
}

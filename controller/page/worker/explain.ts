/** Explains the failures of the page's runs. */

import { messageOf } from "../../../device/errors.ts";
import type { FailureExplanation } from "../../base/failure-explanation.ts";
import { Chronicler } from "../../experiment/analysis/chronicler.ts";
import { concludeRun } from "../../experiment/analysis/conclude.ts";
import { play, traceRule } from "../../experiment/analysis/trace-rule.ts";
import { explanationOf } from "../../experiment/report/explanation/explanation.ts";
import { Session } from "../../experiment/session.ts";
import { lawsOf } from "./interactive-run.ts";
import type { FromWorker, RunDescription, ToWorker } from "./protocol.ts";
import { wholeParts } from "./whole-parts.ts";

type Work = Generator<FailureExplanation | null | undefined, FailureExplanation | null, void>;

/** Explains how a run has failed by `untilUs`. With a mutant, first yields that without the cause, then after each repetition. */
export function* explainRun(run: RunDescription, untilUs: number): Work {
  const { experiment, bench, seed, conditions, acts } = run;
  const settings = { seed, ...conditions, ...lawsOf(run, wholeParts) };
  const script = { acts, isEndless: conditions?.adversarial !== true };
  const chronicler = new Chronicler(bench, wholeParts.services);
  const session = new Session(
    experiment,
    bench,
    { ...settings, onEvent: (event) => chronicler.add(event) },
    wholeParts,
  );
  const concluded = concludeRun(experiment, bench, play(session, script, untilUs), chronicler);
  const mutant = wholeParts.mutants.find(({ name }) => name === run.mutant);
  if (mutant === undefined) return explanationOf(concluded);
  yield explanationOf(concluded);
  return explanationOf(yield* traceRule(concluded, { ...script, mutant, createSettings: () => settings }));
}

/** The explanations that one page is waiting for. */
export class Explanations {
  readonly #reply: (message: FromWorker) => void;
  /** Defers a function until the pending messages have been handled. */
  readonly #later: (callback: () => void) => void;
  readonly #open = new Map<number, Work>();

  constructor(reply: (message: FromWorker) => void, later: (callback: () => void) => void) {
    this.#reply = reply;
    this.#later = later;
  }

  receive(message: ToWorker): void {
    if (message.type === "forget") this.#open.delete(message.id);
    if (message.type !== "explain") return;
    this.#open.set(message.id, explainRun(message.run, message.untilUs));
    this.#continue(message.id);
  }

  #continue(id: number): void {
    try {
      const next = this.#open.get(id)?.next();
      if (next === undefined) return;
      const isFinal = next.done === true;
      if (next.value !== undefined) this.#reply({ type: "explained", id, explanation: next.value, isFinal });
      if (!isFinal) this.#later(() => this.#continue(id));
    } catch (error) {
      this.#reply({ type: "failed", id, reason: messageOf(error) });
    }
  }
}

/** Records a run of a Raft in any language for the page. */

import type { Json } from "../../../device/json.ts";
import { parseExact } from "../../../device/node/exact-json.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { LabFailure } from "../grade.ts";
import { raftLooks } from "../labs/19-your-own-raft/raft-rules.ts";
import type { Draft } from "../trace/recording.ts";
import type { Trace, TracedMachine, TracedTurn } from "../trace/trace.ts";
import { WorldRecording } from "../trace/world-recording.ts";
import { printsOf } from "./command-diagnosis.ts";
import type { CommandHistory } from "./command-steps.ts";

const stoppedCard = { look: "failed", role: { text: "stopped", look: "wrong" } } as const;

/** A recording that gets its prints and its error from the transcript of the processes. */
export class CommandRecording extends WorldRecording {
  /** The step of each turn, in the order of the transcript. */
  readonly #turns: Draft[] = [];

  constructor(ids: readonly string[], isRealTime: boolean) {
    // A process saves its state as a string.
    super({
      ids,
      isRealTime,
      ...raftLooks(ids),
      savedOf: (saved) => (typeof saved === "string" ? (parseExact(saved) as Json) : saved),
    });
  }

  override onTurn(world: NodeWorld, turn: BegunTurn): void {
    super.onTurn(world, turn);
    if (!this.hasStopped) this.#turns.push(...this.steps.slice(-1));
  }

  /** The trace up to the failure. It cannot be taken over. */
  endWith(failure: LabFailure, { steps, stop }: CommandHistory): Trace {
    this.catchUp();
    for (const step of steps) {
      const draft = this.#turns[step.number - 1];
      if (draft !== undefined && step.printed.length > 0) draft.prints = printsOf([step], 0).prints;
    }
    if (stop !== null) this.#stopAt(stop.number, failure);
    // The bench ends all programs after the run.
    const last = this.steps.at(-1);
    if (last?.cards.every(({ kind, look }) => kind === "client" || look === "off"))
      this.steps.splice(this.steps.findLastIndex(({ turn, atUs }) => turn !== undefined || atUs !== last.atUs) + 1);
    const { play: _play, ...trace } = this.end(failure.problem, failure.place);
    return trace;
  }

  #stopAt(number: number, failure: LabFailure): void {
    const step = this.#turns[number - 1];
    if (step?.turn === undefined || !this.steps.includes(step)) return;
    this.steps.splice(this.steps.indexOf(step) + 1);
    this.hasStopped = true;
    step.turn = { ...step.turn, error: errorOf(failure) };
    this.amend(step.turn.node, stoppedCard, step);
    // These lack the traceback, which the error replaces.
    step.prints = failure.prints.filter(({ stepNumber }) => stepNumber === number);
  }
}

/** The trace of a first node that did not get through its start. */
export function traceOfStart(failure: LabFailure): Trace {
  const { problem, prints, place = null } = failure;
  const turn: TracedTurn = { node: "n0", input: "start", sent: [], saved: [], error: errorOf(failure) };
  const cards: readonly TracedMachine[] = [{ name: turn.node, kind: "board", ...stoppedCard }];
  const step = { text: "n0 starts.", place, isMoment: true, cards, sides: [], messages: [], prints, atUs: 0, turn };
  return { steps: [step], panels: [], problem, processes: "virtual time" };
}

function errorOf({ problem, place = null }: LabFailure): NonNullable<TracedTurn["error"]> {
  return { text: problem.replace(/^\S+ stopped with an error: /, ""), place };
}

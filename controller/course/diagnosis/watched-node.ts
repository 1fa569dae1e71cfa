/** Writes the turns of a learner's node to the journal, without changing them. */

import {
  type Message,
  type Node,
  type NodeStart,
  type Program,
  startProgram,
  type Turns,
} from "../../../device/node/index.ts";
import { MissingHandler } from "../../../device/node/turns.ts";
import { observer } from "../../../sim/nodes/node-host.ts";
import { errorText, type Learner } from "../script/learner.ts";
import { blameCallerOf } from "../script/places.ts";
import { excerptOf } from "../trace/recording.ts";
import type { TracedTurn } from "../trace/trace.ts";
import { timerText } from "../variables/value.ts";
import type { NodeStep, Origin } from "./journal.ts";
import { receivingText } from "./message-text.ts";
import { Overrun } from "./mistakes.ts";

/** Starts a program as `startProgram` does. */
export function startWatched(learner: Learner, program: Program, start: NodeStart): Turns {
  const { journal, tracedLines, watcher } = learner;
  const { history } = journal;
  if (history === null) return startProgram(program, start);

  const worded = (message: Message) => ({
    ...message,
    body: learner.looks?.inOwnWords?.(message.body) ?? message.body,
  });
  let nowMs = 0;
  const begin = (describe: () => string, message: Message | null = null, timer: Origin | null = null): NodeStep => {
    const begun = { ...journal.begin(start.id, describe), atMs: nowMs, message, timer, sent: [], worded };
    if (!journal.isMuted) history.steps.push(begun);
    return begun;
  };
  let step = begin(() => "starts");
  /** The origins of the messages of this turn, in order. Answers that handlers return follow them. */
  let origins: Origin[] = [];
  const here = (isTraced = false, isReport = false): Origin => ({
    step,
    place: isTraced || history.lined?.has(step.number) ? learner.lineOf(isReport ? callOfReport() : undefined) : null,
  });

  function watched(node: Node): Node {
    const noted =
      <To, Content>(send: (to: To, body: Content) => void) =>
      (to: To, body: Content) => {
        send(to, body);
        origins.push(here(tracedLines !== undefined && !journal.recording?.isLong, to === "bench"));
      };
    const startTimer = node.after;
    const after: Node["after"] = (ms, then) => {
      const origin = here();
      let end: "fired" | "cancelled" | undefined;
      const fire = () => {
        const interrupted = step;
        end = "fired";
        step = begin(() => `runs a timer of ${Math.ceil(ms)} ms`, null, origin);
        then();
        // The message of this turn is handled after its timers.
        journal.step = step = interrupted;
      };
      const started = startTimer(ms, typeof then === "function" ? fire : then);
      const timer = {
        cancel() {
          end ??= "cancelled";
          started.cancel();
        },
      };
      watcher?.reader.timers.set(timer, () => timerText(ms, end));
      return timer;
    };
    return Object.assign(node, { send: noted(node.send), reply: noted(node.reply), after });
  }

  const turns = startProgram((node) => program(watched(node)), start);
  return {
    turn(atMs, message, clockMs) {
      if (history.steps.length >= (history.stepsMax ?? Number.POSITIVE_INFINITY)) {
        journal.recording?.stop("From here on, the run only repeats itself.");
        throw new Overrun();
      }
      nowMs = atMs;
      const isOver = history.stop !== null || atMs > (history.endMs ?? atMs);
      journal.isMuted = isOver || message?.src === observer;
      const received = message && worded(message);
      if (received !== null) step = begin(() => receivingText(received), message);
      journal.step = step;
      origins = [];
      try {
        const turn = turns.turn(atMs, message, clockMs);
        for (const [at, sent] of turn.messages.entries()) {
          const origin = origins[at] ?? { step, place: null };
          origin.step.sent.push({ ...origin, message: sent });
          tracedLines?.set(excerptOf([sent.src, sent.dest, sent.body]), origin.place);
        }
        if (!journal.isMuted)
          journal.recording?.noteCode({ timerMs: turn.wakeMs === null ? null : turn.wakeMs - atMs });
        return turn;
      } catch (error) {
        if (!isOver) history.stop = { step, error, lastCall: learner.lineOfLastCall() };
        if (!journal.isMuted) journal.recording?.noteCode({ error: tracedError(learner, error) });
        throw error;
      }
    },
  };
}

function tracedError(learner: Learner, error: unknown): NonNullable<TracedTurn["error"]> {
  const place = learner.lineOf(error ?? null);
  return { text: errorText(error), place, ...(error instanceof MissingHandler && { isMissingHandler: true }) };
}

/** In the starting file of Raft, all reports go through one function. Its caller has changed the state. */
function callOfReport(): Error {
  return blameCallerOf("report", new Error("here"));
}

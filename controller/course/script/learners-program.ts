/** Makes a program for the simulator from a learner's function, and finds common mistakes while it runs. */

import type { Body, Handlers, Message, Node, NodeStart, Program, Request } from "../../../device/node/index.ts";
import type { Hosting } from "../../../sim/nodes/node-host.ts";
import { limitInstantTimers } from "../diagnosis/instant-timers.ts";
import { lineField } from "../diagnosis/message-text.ts";
import { startWatched } from "../diagnosis/watched-node.ts";
import { beat } from "../judge/pulse.ts";
import { excerptOf } from "../trace/recording.ts";
import { type Learner, LearnerMistake } from "./learner.ts";
import { substitutesOfNode } from "./missing-globals.ts";

/**
 * The program of a node that the learner wrote. Starts a new run in the journal.
 *
 * @param start Calls the learner's function, and returns its handlers through `handlersFrom`.
 * @param isShown Records the learner's line in each message, for `lineOfMessage`.
 */
export function learnersProgram(learner: Learner, start: Program, isShown = false): Required<Hosting> & Program {
  const program: Program = (node) => {
    beat();
    limitInstantTimers(node);
    return start(isShown ? withLines(node, learner) : node);
  };
  learner.journal.clear();
  Object.assign(learner.substitutes, substitutesOfNode);
  return Object.assign(program, { start: (given: NodeStart) => startWatched(learner, program, given) });
}

/** A handler that confirms each request, whatever `handle` returns. */
export function confirming(handle: Handlers[string] | undefined): Handlers[string] {
  return (body, request) => {
    handle?.(body, request);
    return {};
  };
}

/** Checks what a learner's function has returned, and what its handlers do. `needed` are the handlers that must exist. */
export function handlersFrom(returned: unknown, needed: readonly string[]): Handlers {
  if (typeof returned !== "object" || returned === null) {
    throw new LearnerMistake("The function returns no handlers. End it with: return { … };");
  }
  for (const type of needed) {
    if (!(type in returned)) throw new LearnerMistake(`The handler "${type}" is missing in what the function returns.`);
  }
  const guarded = handlerNamesOf(returned).map((type) => {
    const handler: unknown = Reflect.get(returned, type);
    if (typeof handler !== "function") throw new LearnerMistake(`The handler "${type}" is not a function.`);
    const handle = ({ [lineField]: _line, ...body }: Body, request: Request) => {
      const answer: unknown = handler.call(returned, body, request);
      if (!(answer instanceof Promise)) return answer;
      throw new LearnerMistake(`The handler "${type}" is async. A node cannot wait: use after(ms, then).`);
    };
    return [type, handle];
  });
  return Object.fromEntries(guarded) as Handlers;
}

/** Adds a handler that is not enumerable, so that errors list only the learner's own. */
export function withHidden(handlers: Handlers, type: string, handler: Handlers[string]): Handlers {
  return Object.defineProperty(handlers, type, { value: handler });
}

/** All fields of a plain object, or the methods of an instance of a class. */
function handlerNamesOf(object: object): readonly string[] {
  const parent: object | null = Object.getPrototypeOf(object);
  if (parent === null || parent === Object.prototype) return Object.getOwnPropertyNames(object);
  const names = [...Object.getOwnPropertyNames(object), ...handlerNamesOf(parent)];
  return names.filter((name) => name !== "constructor" && typeof Reflect.get(object, name) === "function");
}

/** The learner's line that sent a message, in a run that is shown. */
export function lineOfMessage({ [lineField]: line }: Body): string | null {
  return typeof line === "string" ? line : null;
}

/** Records the learner's line in a message, for `lineOfMessage`. */
export function withLine(body: Body, learner: Learner): Body {
  return { ...body, [lineField]: learner.lineOf() };
}

/** The content of a message in a traced run, and the learner's line that has just sent it. */
export function sendingOf({ src, dest, body }: Message, { tracedLines }: Learner) {
  const { [lineField]: _line, ...content } = body;
  return {
    body: content,
    place: lineOfMessage(body) ?? tracedLines?.get(excerptOf([src, dest, body])) ?? null,
  };
}

function withLines(node: Node, learner: Learner): Node {
  const send: Node["send"] = (to, body) => node.send(to, typeof body === "object" ? withLine(body, learner) : body);
  return Object.create(node, { send: { value: send } });
}

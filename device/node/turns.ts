/**
 * Runs a program turn by turn.
 *
 * A turn begins when a message arrives or a timer is due. It returns the node's effects: messages to send, a state to
 * save, and the time of its next timer. Between two turns a node does nothing. The simulator, a process and a browser
 * tab run programs in this way.
 */

import type { Json } from "../json.ts";
import { createRandom } from "../random.ts";
import { copyOf, copyOfFields } from "./copy.ts";
import { type Body, errorCodes, isRefusal, type Message, Refusal } from "./message.ts";
import type { Handler, Handlers, Node, Program, Timer } from "./node.ts";
import { Timers } from "./timers.ts";

/** The effects of a turn. */
export type Turn = {
  /** The outgoing messages, in order. They may be sent only once `save` is durable. */
  readonly messages: readonly Message[];
  /** The state to make durable, if the node saved one. */
  readonly save?: Json;
  /** The time at which the next timer is due, or `null`. A later turn replaces it. */
  readonly wakeMs: number | null;
};

/** What a node knows at its start. */
export type NodeStart = {
  readonly id: string;
  readonly ids: readonly string[];
  /** The state that it saved before a crash; `null` at first. */
  readonly saved: Json;
  /** Seeds `node.random`. Use a different seed after each crash. */
  readonly seed: string | number;
};

/** A running program. */
export type Turns = {
  /**
   * Runs one turn: first the timers that are due at `atMs`, then the handler of `message`, if any. `atMs` is monotonic;
   * `clockMs`, the board's wall clock, is not. Rethrows any error of the program except a `Refusal`; the node is then
   * dead.
   */
  turn(atMs: number, message: Message | null, clockMs?: number): Turn;
};

/** Lets a program also act between turns: after an `await`, or in a callback of its own. */
export type EventLoop = {
  /** The present time, as `turn` would get it. */
  atMs(): number;
  clockMs(): number;
  /** Called when the program has acted between turns. The next turn returns those effects. */
  requestTurn(): void;
  /** Takes the promise of a handler, and calls `reply` with its answer or refusal, if it has one. */
  awaitAnswer(promise: PromiseLike<Answer>, reply: (body: Body) => void): void;
};

/** What a handler returns. */
export type Answer = ReturnType<Handler>;

/** The most messages of one turn, and the most timers at a time. An endless loop would otherwise fill the memory. */
export const messagesPerTurnMax = 100_000;
const timersMax = 100_000;

/** A program uses its node wrongly. */
export class Misuse extends TypeError {}

/** A node has received a message that it cannot handle. */
export class MissingHandler extends Misuse {}

/** A node's timers multiply. */
export class TooManyTimers extends RangeError {}

/** Prepares a program. It starts in its first turn. Without `loop`, it must be synchronous. */
export function startProgram(program: Program, { id, ids, saved, seed }: NodeStart, loop?: EventLoop): Turns {
  const random = createRandom(seed);
  // With only 32 bits, ids from `node.random()` would collide within a long run.
  const lowBits = random.fork("low bits");
  const timers = new Timers();
  let handlers: Handlers | null = null;
  let now = 0;
  let clock = 0;
  let latest = saved;
  let effects: { messages: Message[]; save?: Json } = { messages: [] };
  /** `loop` between turns, and `undefined` during a turn. */
  let between: EventLoop | undefined;

  const send = (dest: string, body: Body) => {
    if (typeof body?.type !== "string") {
      if (typeof dest === "object" && dest !== null) {
        throw new Misuse(`${id} calls send(message, …). The receiver comes first: send(to, { type: "…", … }).`);
      }
      throw new Misuse(`${id} sends ${dest} a message without a type. Write send(to, { type: "…", … }).`);
    }
    if (effects.messages.length === messagesPerTurnMax) {
      throw new RangeError(`${id} sends more than ${messagesPerTurnMax} messages at once. Is there an endless loop?`);
    }
    effects.messages.push({ src: id, dest, body: copyOfFields(body) });
    between?.requestTurn();
  };
  const reply = (message: Message, body: Body) => {
    if (message?.body === undefined) {
      throw new Misuse(
        `${id} calls reply without a request. Write reply(request, answer), where request is a handler's second argument.`,
      );
    }
    const { src, body: request } = message;
    send(src, {
      type: `${request.type}_ok`,
      ...body,
      ...(request.msg_id !== undefined && { in_reply_to: request.msg_id }),
    });
  };
  const node: Node = {
    id,
    ids,
    get nowMs() {
      return between?.clockMs() ?? clock;
    },
    get saved() {
      return latest;
    },
    send,
    reply,
    after: (ms, then): Timer => {
      checkTimer(id, ms, then);
      if (timers.size === timersMax) {
        throw new TooManyTimers(`${id} has more than ${timersMax} timers. Does each timer start several new ones?`);
      }
      between?.requestTurn();
      return timers.add((between?.atMs() ?? now) + Math.max(1, Math.ceil(ms)), then);
    },
    random: () => (random.between(0, two32) + lowBits.between(0, two21) / two21) / two32,
    save: (state) => {
      latest = copyOf(state, "state");
      effects.save = latest;
      between?.requestTurn();
    },
  };

  function handle(message: Message, available: Handlers): void {
    const { type = "", msg_id, in_reply_to } = message.body;
    const handler = Object.hasOwn(available, type) ? available[type] : undefined;
    try {
      if (handler !== undefined) {
        const answer = handler(message.body, message);
        if (loop !== undefined && isPromiseLike<Answer>(answer)) {
          loop.awaitAnswer(answer, (body) => msg_id !== undefined && reply(message, body));
        } else if (answer !== undefined && msg_id !== undefined) reply(message, answer);
      } else if (in_reply_to === undefined) {
        const text = `${id} has no handler for "${type}". It has ${Object.keys(available).join(", ") || "none"}.`;
        // Throw if the sender expects no reply, since it would never see the error. Otherwise send it as the reply.
        if (msg_id === undefined) throw new MissingHandler(`${text} The message came from ${message.src}.`);
        throw new Refusal(errorCodes.notSupported, text);
      }
    } catch (error) {
      if (!isRefusal(error)) throw error;
      if (msg_id !== undefined) reply(message, error.body);
    }
  }

  return {
    turn(atMs, message, clockMs = atMs) {
      now = atMs;
      clock = clockMs;
      between = undefined;
      if (loop === undefined) effects = { messages: [] };
      handlers ??= checkedHandlers(id, program(node));
      timers.run(now);
      if (message !== null) handle(message, handlers);
      const { messages, save } = effects;
      if (loop !== undefined) effects = { messages: [] };
      between = loop;
      const wakeMs = timers.nextMs;
      // A spread is much slower, and a lab's check runs this for each message.
      return save === undefined ? { messages, wakeMs } : { messages, save, wakeMs };
    },
  };
}

/** @throws {Misuse} if a program has returned something else */
export function checkedHandlers(id: string, handlers: Handlers): Handlers {
  if (typeof handlers === "object") return handlers;
  throw new Misuse(`${id}'s program returns no handlers. It must return { type: (body) => answer, … }.`);
}

/** Whether `await` would wait for a value. */
export function isPromiseLike<Value>(value: Value | PromiseLike<Value>): value is PromiseLike<Value> {
  return typeof value === "object" && value !== null && "then" in value && typeof value.then === "function";
}

/** Throws unless these are the arguments of `after`. */
function checkTimer(id: string, ms: unknown, then: unknown): void {
  if (typeof ms === "function") {
    throw new Misuse(`${id} calls after with a function first. The time comes first: after(ms, () => …).`);
  }
  if (!Number.isFinite(ms)) throw new Misuse(`${id} calls after(${ms}, …). The first argument is a time in ms.`);
  if (typeof then !== "function") {
    throw new Misuse(`${id} calls after without a function. Write after(ms, work), not after(ms, work()).`);
  }
}

const two21 = 2_097_152;
const two32 = 4_294_967_296;

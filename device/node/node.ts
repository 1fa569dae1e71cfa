/**
 * A node: what a learner writes, and everything that it can do.
 *
 * A node gets time and randomness only from here, and acts only when it receives a message or one of its timers fires.
 * So a run can be repeated exactly, in the simulator, as a process, on a board and in a browser tab.
 */

import type { Json } from "../json.ts";
import type { Body, Message } from "./message.ts";

/** A node's access to the world. All methods also work after destructuring: `({ id, send }) => …`. */
export type Node = {
  /** This node's name. */
  readonly id: string;
  /** The names of all nodes, including this one, in the same order everywhere. */
  readonly ids: readonly string[];
  /** This node's clock in ms, which may be wrong. Read it as `node.nowMs`: a destructured copy does not advance. */
  readonly nowMs: number;
  /** The state that `save` last stored. It survives a crash; `null` at first. */
  readonly saved: Json;
  /** Sends a message to a node, a client or a service. `body` needs a `type`. The message may be lost. */
  send(to: string, body: Body): void;
  /** Answers a request after its handler has returned. Without a `type`, the answer is `<type>_ok`. */
  reply(request: Request, body: Body): void;
  /** Calls `then` after `ms` of this node's clock, at least 1. A crash cancels all timers. */
  after(ms: number, then: () => void): Timer;
  /** A random number from 0 up to, but not including, 1. */
  random(): number;
  /** Stores a state that survives crashes. This turn's messages are sent only once it is durable. */
  save(state: Json): void;
};

/** A message that a handler received. `src` is its sender. */
export type Request = Message;

/** A timer of `node.after`. */
export type Timer = {
  /** Has no effect once the timer has fired. */
  cancel(): void;
};

/**
 * Handles one type of message. The returned body is sent as the reply `<type>_ok`, if the sender asked for a reply.
 * `throw new Refusal(code, text)` replies with an error. The parameter may have a narrower type than `Body`.
 * With `adrift test` and `serve`, a handler may be `async`.
 */
export type Handler = HandlerMethod["handle"];

/** TypeScript accepts narrower parameters for methods, not for functions. */
type HandlerMethod = {
  // biome-ignore lint/suspicious/noConfusingVoidType: a handler may end without `return`.
  handle(body: Body, request: Request): Body | void;
};

/** Handlers by type of message. */
export type Handlers = { readonly [type: string]: Handler };

/** A node's code. Called at each start, also after a crash. */
export type Program = (node: Node) => Handlers;

/** A program that may wait during its start, for `adrift test` and `serve`. It receives messages once it has its handlers. */
export type AsyncProgram = (node: Node) => Handlers | PromiseLike<Handlers>;

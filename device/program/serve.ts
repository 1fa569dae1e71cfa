/**
 * Runs a program as a process that speaks Maelstrom's protocol: one message on each line of standard input and output.
 *
 * It uses Node's ordinary timers, which `adrift test` puts on virtual time with its preload. Without that, as on boards and under
 * Maelstrom, it runs in real time: only the preload can detect when asynchronous work is done.
 */

import { createInterface } from "node:readline";
import { type AsyncProgram, type Body, type Handlers, isRefusal, type Message, type Node } from "../node/index.ts";
import {
  type Answer,
  checkedHandlers,
  type EventLoop,
  isPromiseLike,
  startProgram,
  type Turn,
  type Turns,
} from "../node/turns.ts";
import type { BenchLine, TurnTimes } from "./protocol/lines.ts";

/** Set by the preload. */
const virtualTime: { wallClockMs(): number } | undefined = Reflect.get(process, Symbol.for("adrift.virtualTime"));
/** Missing under Maelstrom, and if the bench's environment does not reach the process, as in a container. */
const benchSeed = variable("ADRIFT_SEED");
const withoutEnvironment =
  "Adrift's environment variables did not reach the program, so only `node.after` followed virtual time. If the program " +
  "has other timers or asynchronous work, the verdict may be wrong: pass on ADRIFT_SEED.";
/** Node fires a longer timer at once. */
const delayMsMax = 2 ** 31 - 1;

/**
 * Connects a program to standard input and output, until the input ends. The program and its handlers may be `async`.
 *
 * Virtual time comes through `NODE_OPTIONS`. The program runs in real time without that variable, in other runtimes, or if an entry
 * point in `node_modules` imports this module only indirectly. In a container without any of Adrift's environment variables, only a
 * synchronous program can use virtual time and save state.
 */
export function serve(program: AsyncProgram): void {
  serveTo((line) => process.stdout.write(line), program);
}

/** Like `serve`, but passes each outgoing line to `write`. */
export function serveTo(write: (line: string) => void, program: AsyncProgram): void {
  let node: ServedNode | null = null;
  const input = createInterface({ input: process.stdin });
  input.on("line", (line) => {
    const message: TimedMessage = JSON.parse(line);
    if (message.body.type === "init") node = new ServedNode(program, message, write);
    else node?.receive(message);
  });
  input.on("close", () => node?.end());
}

function variable(name: string): string | undefined {
  try {
    return process.env[name];
  } catch {
    // Deno needs a permission.
    return undefined;
  }
}

/** With turns, each line has the time at which it arrives. */
type TimedMessage = Message & Partial<TurnTimes>;

class ServedNode implements EventLoop {
  readonly #id: string;
  readonly #init: Message;
  readonly #write: (line: string) => void;
  readonly #turns: Turns;
  /** Set only without the bench's environment. In real time, such a process could not detect that it may save. */
  readonly #keepsTurns: boolean;
  /** The messages that have arrived during an asynchronous start; `null` at all other times. */
  #early: TimedMessage[] | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isTurnRequested = false;
  #hasEnded = false;

  constructor(program: AsyncProgram, init: TimedMessage, write: (line: string) => void) {
    const { node_id: id, node_ids: ids, saved = null, seed = benchSeed ?? Math.random(), turns } = init.body;
    this.#id = id;
    this.#init = init;
    this.#write = write;
    this.#keepsTurns = turns === true && virtualTime === undefined && benchSeed === undefined;
    if (this.#keepsTurns) this.#report({ type: "caveat", caveat: withoutEnvironment });
    this.#turns = startProgram((node) => this.#start(program, node), { id, ids, saved, seed }, this);
    if (this.#keepsTurns) this.#answerInit();
    this.#act(init.at, null);
  }

  receive({ at, ...message }: TimedMessage): void {
    if (this.#early !== null) this.#early.push(message);
    // The bench wakes a node for its timer.
    else this.#act(at, message.src === "bench" ? null : message);
  }

  /** From now on, timers no longer keep the process alive. */
  end(): void {
    this.#hasEnded = true;
    this.#timer?.unref();
  }

  atMs(): number {
    return Math.floor(performance.now());
  }

  clockMs(): number {
    return virtualTime?.wallClockMs() ?? Date.now();
  }

  requestTurn(): void {
    this.#noteAsynchronousWork();
    if (this.#isTurnRequested) return;
    this.#isTurnRequested = true;
    queueMicrotask(() => {
      this.#isTurnRequested = false;
      this.#act(undefined, null);
    });
  }

  /** Rejects with any error except a `Refusal`. That stays unhandled, and so ends the process. */
  async awaitAnswer(promise: PromiseLike<Answer>, reply: (body: Body) => void): Promise<void> {
    this.#noteAsynchronousWork();
    try {
      const answer = await promise;
      if (answer !== undefined) reply(answer);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      reply(error.body);
    }
  }

  /** After an asynchronous start, the returned object gets its handlers later. */
  #start(program: AsyncProgram, node: Node): Handlers {
    const started = program(node);
    if (!isPromiseLike<Handlers>(started)) {
      if (!this.#keepsTurns) this.#answerInit();
      return started;
    }
    const handlers = {};
    void this.#finishStart(started, handlers);
    return handlers;
  }

  async #finishStart(started: PromiseLike<Handlers>, handlers: Handlers): Promise<void> {
    this.#noteAsynchronousWork();
    const early: TimedMessage[] = [];
    this.#early = early;
    Object.assign(handlers, checkedHandlers(this.#id, await started));
    this.#early = null;
    this.#answerInit();
    for (const message of early) this.receive(message);
  }

  #noteAsynchronousWork(): void {
    const obstacle = "the program is asynchronous and lacks ADRIFT_SEED, so `node.save` has no effect";
    if (this.#keepsTurns) this.#report({ type: "turns", obstacle });
  }

  #answerInit(): void {
    const { src, body } = this.#init;
    this.#print(src, { type: "init_ok", in_reply_to: body.msg_id ?? 0, ...(this.#keepsTurns && { turns: true }) });
  }

  #act(atMs: number | undefined, message: Message | null): void {
    const turn = this.#turns.turn(atMs ?? this.atMs(), message, atMs ?? this.clockMs());
    // Maelstrom has no bench, and so cannot save.
    if (!this.#keepsTurns && turn.save !== undefined && benchSeed !== undefined) {
      this.#report({ type: "save", state: turn.save });
    }
    for (const { dest, body } of turn.messages) this.#print(dest, body);
    if (this.#keepsTurns) this.#endTurn(turn);
    else this.#setTimer(turn);
  }

  #endTurn({ wakeMs, save }: Turn): void {
    this.#report({ type: "turn", wake: wakeMs, ...(save !== undefined && { save }) });
  }

  #setTimer({ wakeMs }: Turn): void {
    clearTimeout(this.#timer);
    if (wakeMs === null) return;
    const delayMs = Math.min(Math.max(1, wakeMs - this.atMs()), delayMsMax);
    this.#timer = setTimeout(() => this.#act(undefined, null), delayMs);
    if (this.#hasEnded) this.#timer.unref();
  }

  #report(line: BenchLine): void {
    this.#print("bench", line);
  }

  #print(dest: string, body: Body): void {
    this.#write(`${JSON.stringify({ src: this.#id, dest, body })}\n`);
  }
}

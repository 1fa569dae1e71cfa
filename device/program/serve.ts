/**
 * Runs a program as a process that speaks Maelstrom's protocol: one message on each line of standard input and output.
 *
 * `adrift test` passes the time with each line, so that the process acts only in turns and a run can be repeated. Without
 * that, as under Maelstrom itself, timers run in real time.
 */

import { createInterface } from "node:readline";
import { type Body, type Message, type Program, startProgram, type Turn, type Turns } from "../node/index.ts";

/** The hook of `virtual-time.cjs` through which a process declares that it handles turns itself. */
const keepOwnTurns = Symbol.for("adrift.keepOwnTurns");

/** Connects a program to standard input and output, until the input ends. */
export function serve(program: Program): void {
  const declare: unknown = Reflect.get(process, keepOwnTurns);
  if (typeof declare === "function") declare();
  let node: ServedNode | null = null;
  const input = createInterface({ input: process.stdin });
  input.on("line", (line) => {
    const message: TimedMessage = JSON.parse(line);
    if (message.body.type === "init") node = new ServedNode(program, message);
    else node?.receive(message);
  });
  input.on("close", () => node?.end());
}

/** With turns, each line has the time at which it arrives. */
type TimedMessage = Message & { readonly at?: number };

class ServedNode {
  readonly #id: string;
  readonly #turns: Turns;
  readonly #keepsTurns: boolean;
  #timer: NodeJS.Timeout | undefined;

  constructor(program: Program, init: TimedMessage) {
    const { node_id: id, node_ids: ids, saved = null, seed = Math.random(), turns = false } = init.body;
    this.#id = id;
    this.#keepsTurns = turns;
    this.#turns = startProgram(program, { id, ids, saved, seed });
    print(id, init.src, { type: "init_ok", in_reply_to: init.body.msg_id ?? 0, ...(turns && { turns }) });
    this.#act(init.at, null);
  }

  receive({ at, ...message }: TimedMessage): void {
    // The bench wakes a node for its timer.
    this.#act(at, message.src === "bench" ? null : message);
  }

  /** Stops the timer, which would keep the process alive. */
  end(): void {
    clearTimeout(this.#timer);
  }

  #act(atMs: number | undefined, message: Message | null): void {
    const turn = this.#turns.turn(atMs ?? Math.floor(performance.now()), message, atMs ?? Date.now());
    // Maelstrom has no bench, and so cannot save.
    if (!this.#keepsTurns && turn.save !== undefined && "ADRIFT_SEED" in process.env) {
      print(this.#id, "bench", { type: "save", state: turn.save });
    }
    for (const { dest, body } of turn.messages) print(this.#id, dest, body);
    if (this.#keepsTurns) this.#endTurn(turn);
    else this.#setTimer(turn);
  }

  #endTurn({ wakeMs, save }: Turn): void {
    print(this.#id, "bench", { type: "turn", wake: wakeMs, ...(save !== undefined && { save }) });
  }

  #setTimer({ wakeMs }: Turn): void {
    clearTimeout(this.#timer);
    if (wakeMs !== null) this.#timer = setTimeout(() => this.#act(undefined, null), wakeMs - performance.now());
  }
}

function print(src: string, dest: string, body: Body): void {
  process.stdout.write(`${JSON.stringify({ src, dest, body })}\n`);
}

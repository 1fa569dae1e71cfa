/**
 * Turns of a busy board: the inputs that arrive during a turn are handled as one batch at its end. A real board does so
 * with the messages of one payload, and with all that arrive while it works (`device/board/turn.ts`).
 */

import type { EventQueue } from "../kernel/queue.ts";
import type { SimBoard } from "./sim-board.ts";

/** The inputs that wait for the end of a turn of one process. */
type Turn = { readonly boot: number; readonly inputs: (() => void)[] };

/** The turns of all boards of a world. */
export class Turns {
  readonly #queue: EventQueue;
  readonly #turnUs: number;
  readonly #underWay = new Map<SimBoard, Turn>();

  constructor(queue: EventQueue, turnUs: number) {
    this.#queue = queue;
    this.#turnUs = turnUs;
  }

  /** Calls `handle` at the end of the board's turn, unless its process ends before. */
  input(board: SimBoard, handle: () => void): void {
    const current = this.#underWay.get(board);
    if (current?.boot === board.boots) {
      current.inputs.push(handle);
      return;
    }
    const turn: Turn = { boot: board.boots, inputs: [handle] };
    this.#underWay.set(board, turn);
    this.#queue.at(this.#queue.nowUs + this.#turnUs, () => board.whenAwake(() => this.#end(board, turn)));
  }

  #end(board: SimBoard, { boot, inputs }: Turn): void {
    if (boot !== board.boots) return;
    this.#underWay.delete(board);
    board.replica?.batch(() => {
      for (const handle of inputs) handle();
    });
    board.arm();
  }
}

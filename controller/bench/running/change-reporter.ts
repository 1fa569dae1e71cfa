/**
 * What happens to a running cluster, in sentences, as it happens: pulled cables, lost and elected leaders, waiting clients.
 */

import { seconds } from "../../base/words.ts";
import type { BoardRow, BoardTable } from "../cluster/board-table.ts";

/** A link that went up or down: where it was observed, and whether a program had cut it. */
export type LinkChange = {
  readonly cable: string;
  /** The board at its end, if there is one. */
  readonly board: string | null;
  readonly up: boolean;
  readonly how: "its switch port" | "its carrier";
  readonly isCommanded: boolean;
};

type Leader = NonNullable<BoardTable["leader"]>;

/** Compares each observation with the previous ones, and emits a sentence for each change. Times are in milliseconds of one clock. */
export class ChangeReporter {
  readonly #emit: (sentence: string) => void;
  readonly #presence = new Map<string, BoardRow["presence"]>();
  /** When each board was lost, as far as observed. */
  readonly #lostMs = new Map<string, number>();
  /** When each cable that is out was cut or pulled, by name. */
  readonly #out = new Map<string, number>();
  /** The last role and term on the serial consoles of boards that are cut off. */
  readonly #beliefs = new Map<string, string>();
  readonly #lostBrokers = new Set<string>();
  #leader: Leader | null = null;

  constructor(emit: (sentence: string) => void) {
    this.#emit = emit;
  }

  /** The latest known leader. */
  leader(leader: Leader | null, nowMs: number): void {
    const before = this.#leader;
    if (leader === null || leader.term <= (before?.term ?? 0)) return;
    this.#leader = leader;
    this.#emit(`${leader.board} leads term ${leader.term}${before === null ? "" : this.#sinceLoss(before, nowMs)}`);
  }

  /** This machine was connected to a broker or lost the connection. */
  broker(name: string, isUp: boolean): void {
    if (!isUp && !this.#lostBrokers.has(name)) {
      this.#lostBrokers.add(name);
      this.#emit(`${name} cannot be reached from this machine`);
    } else if (isUp && this.#lostBrokers.delete(name)) this.#emit(`${name} can be reached again`);
  }

  /** The boards' current statuses. */
  boards(rows: readonly BoardRow[], nowMs: number): void {
    for (const row of rows) this.#observePresence(row, nowMs);
  }

  /** A link went up or down. */
  cable({ cable, board, up, how, isCommanded }: LinkChange, nowMs: number): void {
    if (up) {
      const sinceMs = this.#out.get(cable);
      if (sinceMs === undefined) return;
      this.#out.delete(cable);
      if (board !== null) this.#lostMs.delete(board);
      this.#emit(
        `cable of ${board ?? cable} ${isCommanded ? "healed" : "plugged in"} after ${seconds((nowMs - sinceMs) * 1_000)}`,
      );
      return;
    }
    if (this.#out.has(cable)) return;
    this.#out.set(cable, nowMs);
    const act = isCommanded ? "cut" : "pulled";
    const ledTerm = board !== null && this.#leader?.board === board ? `; ${board} led term ${this.#leader.term}` : "";
    if (board !== null) this.#lostMs.set(board, nowMs);
    this.#emit(`cable of ${board ?? cable} ${act} (${how} is down)${ledTerm}`);
  }

  /** A board that is back has recorded, by its own clock, for how long its cable was out. */
  wasOut(board: string, outMs: number): void {
    this.#emit(`${board} recorded that its cable was out for ${seconds(outMs * 1_000)}`);
  }

  /** The role and term that a board writes to its serial console. */
  believes(board: string, role: string, term: number): void {
    if ((this.#presence.get(board) ?? "online") === "online") return;
    const belief = `${role} ${term}`;
    if (this.#beliefs.get(board) === belief) return;
    this.#beliefs.set(board, belief);
    const what = role === "leader" ? `that it leads term ${term}` : `to be a ${role} in term ${term}`;
    this.#emit(`${board}, which is cut off, still believes ${what} (its serial console)`);
  }

  /** A client that kept retrying got an answer after `waitedMs`. */
  clientsWaited(waitedMs: number): void {
    this.#emit(`clients waited ${seconds(waitedMs * 1_000)}`);
  }

  #sinceLoss(before: Leader, nowMs: number): string {
    const lostMs = this.#lostMs.get(before.board);
    return lostMs === undefined
      ? `; ${before.board} led term ${before.term}`
      : ` after ${seconds((nowMs - lostMs) * 1_000)}`;
  }

  #observePresence({ board, presence }: BoardRow, nowMs: number): void {
    // Without a connection to the brokers, nothing is known about the boards.
    if (presence === "unknown") return;
    const before = this.#presence.get(board);
    this.#presence.set(board, presence);
    if (before === undefined || (before === "online") === (presence === "online")) return;
    const isKnown = this.#lostMs.has(board);
    if (presence === "online") {
      this.#lostMs.delete(board);
      this.#beliefs.delete(board);
      this.#emit(`${board} is back`);
      return;
    }
    if (isKnown) return;
    this.#lostMs.set(board, nowMs);
    this.#emit(`${board} is silent: its cable, its power, or its process`);
  }
}

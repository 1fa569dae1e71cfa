/**
 * Lets a person's client ask one board as if it ran on that board's machine. No cable lies between them, so it also reaches
 * a leader that is cut off.
 */

import type { KeyValueOperation } from "../../device/client/key-value-call.ts";
import type { Reply, Request } from "../../device/transport/protocol.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { SimBoard } from "./sim-board.ts";

/** The two ends between which requests and replies pass. */
export type BesideBoardsSettings = {
  readonly queue: EventQueue;
  readonly toBoard: (board: SimBoard, request: Request) => void;
  readonly toClient: (reply: Reply, board: SimBoard) => void;
};

/** The time from one process to another on the same machine. */
const localUs = 50;

/** Carries the requests of the operations for which a board was chosen. */
export class BesideBoards {
  readonly #settings: BesideBoardsSettings;
  /** By the operation, which its request contains as the same object. */
  readonly #boards = new WeakMap<object, SimBoard>();
  readonly #sent = new WeakSet<Request>();
  /** The numbers of the reads without a reply. */
  readonly #reads = new Set<number>();
  /** The number of the request whose first copy a board is handling right now; otherwise `null`. */
  #arriving: number | null = null;

  constructor(settings: BesideBoardsSettings) {
    this.#settings = settings;
  }

  /** Sends all requests of this operation to one board. */
  choose(operation: KeyValueOperation, board: SimBoard): void {
    this.#boards.set(operation, board);
  }

  /** Sends a request to its board. Returns `false` if none was chosen, as for the opening of a session. */
  send(request: Request): boolean {
    const operation = request.type === "command" ? request.command : request.type === "query" ? request.query : null;
    const board = typeof operation === "object" && operation !== null ? this.#boards.get(operation) : undefined;
    if (board === undefined) return false;
    const isFirst = !this.#sent.has(request);
    this.#sent.add(request);
    if (request.type === "query") this.#reads.add(request.request);
    this.#later(() =>
      board.whenAwake(() => {
        this.#arriving = isFirst ? request.request : null;
        this.#settings.toBoard(board, request);
        this.#arriving = null;
      }),
    );
    return true;
  }

  /**
   * Passes a board's reply on. The client asks no other board, so a rejection is final for a read, and for a write that never
   * entered a log. A write that did may still take effect: the client waits for it until its timeout.
   */
  reply(board: SimBoard, reply: Reply): void {
    const { request, outcome } = reply;
    const hasNoEffect = this.#reads.delete(request) || request === this.#arriving;
    const isFinal = outcome.kind === "retry" && hasNoEffect;
    const passed: Reply = isFinal ? { ...reply, outcome: { kind: "refused", error: outcome.error } } : reply;
    this.#later(() => this.#settings.toClient(passed, board));
  }

  #later(callback: () => void): void {
    const { queue } = this.#settings;
    queue.at(queue.nowUs + localUs, callback);
  }
}

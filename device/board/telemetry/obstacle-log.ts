/** Logs why this board does not take part, and which boards it ignores, once for each change. */

import type { GatewayHost } from "../../gateway/gateway.ts";
import { obstaclesOf } from "../../replica/data-directory/obstacles.ts";
import type { BoardStatus, StatusEnvelope } from "../../transport/envelope.ts";
import { boardOf } from "../../transport/message-codec.ts";

/** An obstacle is logged when this many checks in a row have found it, and a status counts for as many. */
const checksMin = 5;

/** A broker without keys passes on statuses under any name. */
const boardsMax = 64;

/** The log of one board's obstacles. */
export class ObstacleLog {
  readonly #warn: GatewayHost["warn"];
  readonly #others = new Map<string, { readonly status: BoardStatus; readonly check: number }>();
  /** The check that first found each current obstacle, by its text. */
  #since = new Map<string, number>();
  #check = 0;

  constructor(warn: GatewayHost["warn"]) {
    this.#warn = warn;
  }

  /** Takes another board's status, whether this board lists it or not. */
  note({ from, status }: Pick<StatusEnvelope, "from" | "status">): void {
    this.#others.delete(from);
    if (status !== null && this.#others.size < boardsMax) this.#others.set(from, { status, check: this.#check });
  }

  /** Call as often as boards publish their statuses. @param otherKeys the machines that answer with other keys */
  check(own: BoardStatus, otherKeys: readonly string[] = []): void {
    this.#check += 1;
    const name = boardOf(own.member);
    const statuses = new Map([[name, own]]);
    for (const [board, { status, check }] of this.#others) {
      if (this.#check - check < checksMin) statuses.set(board, status);
      else this.#others.delete(board);
    }
    const before = this.#since;
    this.#since = new Map();
    const spell = (...words: readonly string[]): string => ["adrift", ...words].join(" ");
    for (const { board, kind, what, cure } of obstaclesOf(statuses, spell, otherKeys)) {
      // Of the obstacles of other boards, only those are logged that may be this board's fault, or that the other board cannot know of.
      const isForThisLog =
        kind === "otherKeys" || kind === "tooOld" || (kind === "unlisted" && !own.boards?.includes(board));
      if (board !== name && !isForThisLog) continue;
      const reason = `${board}: ${what}. ${cure}`;
      const since = before.get(reason) ?? this.#check;
      this.#since.set(reason, since);
      if (this.#check - since + 1 !== checksMin) continue;
      this.#warn(`${board === name ? "this" : "another"} board does not take part`, { kind, reason });
    }
  }
}

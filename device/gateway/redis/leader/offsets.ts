/** How far each standby has applied the cache's entries, for `INFO` and `ROLE`. Standbys report it once a second, as in Redis. */

import { isCount, objectOr } from "../../../json.ts";
import type { AddressedMessage, GatewayMessage } from "../../gateway.ts";
import type { Candidate, Standby } from "../backend.ts";
import { type Context, machineOf } from "./context.ts";

const reportEveryUs = 1_000_000;

/** The reports that one board sends as a standby, and receives as the leader. */
export class Offsets {
  readonly #context: Context;
  /** The leader to which the rest refers, and since when this board has known it. */
  #leader: Candidate | undefined;
  #sinceUs = 0;
  #reportAtUs = Number.POSITIVE_INFINITY;
  readonly #reports = new Map<string, { readonly entries: number; readonly atUs: number }>();

  constructor(context: Context) {
    this.#context = context;
  }

  get nextWakeUs(): number {
    return this.#reportAtUs;
  }

  /** Follows a change of the leader, and appends this board's report if it is due. */
  drain(leader: Candidate | undefined, nowUs: number, messages: AddressedMessage[]): void {
    if (leader?.token !== this.#leader?.token) {
      const isStandby = leader !== undefined && leader.board !== this.#context.host.board;
      this.#leader = leader;
      this.#sinceUs = nowUs;
      this.#reportAtUs = isStandby ? nowUs + reportEveryUs : Number.POSITIVE_INFINITY;
      this.#reports.clear();
    }
    if (leader === undefined || nowUs < this.#reportAtUs) return;
    this.#reportAtUs = nowUs + reportEveryUs;
    const header = { entries: machineOf(this.#context).numberOf(leader.token), token: leader.token };
    messages.push({ to: leader.board, header, body: new Uint8Array(0) });
  }

  message(from: string, { header }: GatewayMessage, nowUs: number): void {
    const { entries, token } = objectOr(header);
    if (isCount(entries) && token === this.#leader?.token) this.#reports.set(from, { entries, atUs: nowUs });
  }

  describe({ board }: Candidate, nowUs: number): Standby {
    const { entries = 0, atUs = this.#sinceUs } = this.#reports.get(board) ?? {};
    return { board, entries, silentUs: nowUs - atUs };
  }
}

/** Finds the log entry of a client's operation, from the client names in the entries that boards send each other. */

import { decodeCommand } from "../../../device/machine/log-command.ts";
import type { Append } from "../../../device/raft/types.ts";
import { countUntil } from "./sorted.ts";

type ClientEntry = { readonly client: string; readonly index: number };

export class ClientEntries {
  #entries: ClientEntry[] = [];
  /** When the first message with each entry ended, in the same order. */
  #seenUs: number[] = [];
  /** The last entry that was seen, and its term. */
  #last = { index: 0, term: 0 };

  /** Adds the entries that no earlier message contained. */
  add({ entries }: Pick<Append, "entries">, seenUs: number): void {
    for (const { index, term, ...entry } of entries) {
      if (term < this.#last.term || (term === this.#last.term && index <= this.#last.index)) continue;
      this.#last = { index, term };
      const command = "data" in entry ? decodeCommand(entry.data) : null;
      if (command === null || command.kind === "upkeep") continue;
      this.#entries.push({ client: command.client, index });
      this.#seenUs.push(seenUs);
    }
  }

  /**
   * The index of a client's entry that was first seen during an operation; `null` if there is none, as for reads. A
   * client retries unanswered requests, so the last entry is the one that was answered.
   */
  find(client: string, fromUs: number, toUs: number): number | null {
    for (let at = countUntil(this.#seenUs, toUs) - 1; (this.#seenUs[at] ?? -1) >= fromUs; at -= 1) {
      const entry = this.#entries[at];
      if (entry?.client === client) return entry.index;
    }
    return null;
  }

  /** Frees the entries that were seen before `atUs`. */
  forgetBefore(atUs: number): void {
    const first = countUntil(this.#seenUs, atUs - 1);
    this.#entries = this.#entries.slice(first);
    this.#seenUs = this.#seenUs.slice(first);
  }
}

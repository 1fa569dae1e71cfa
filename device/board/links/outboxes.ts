/** Batches outgoing items by receiver. */

import { appendTo } from "../../lists.ts";

/** Collects the items of one turn of the event loop, and delivers one list for each receiver at the end of the turn. */
export class Outboxes<Receiver, Item> {
  readonly #waiting = new Map<Receiver, Item[]>();
  readonly #deliver: (receiver: Receiver, items: readonly Item[]) => void;
  #isScheduled = false;

  constructor(deliver: (receiver: Receiver, items: readonly Item[]) => void) {
    this.#deliver = deliver;
  }

  add(receiver: Receiver, item: Item): void {
    appendTo(this.#waiting, receiver, item);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    process.nextTick(this.#flush);
  }

  readonly #flush = (): void => {
    this.#isScheduled = false;
    const all = [...this.#waiting];
    this.#waiting.clear();
    for (const [receiver, items] of all) this.#deliver(receiver, items);
  };
}

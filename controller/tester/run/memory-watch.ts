/** Stops a run while this process still has the memory to check, repeat and store it. */

import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { HeapBudget, heapAdvice } from "../../base/limits/heap.ts";
import { isClient } from "../clients/clients.ts";

/**
 * The shares of the free heap for a run's records, and for the JSON text of its clients' messages. The check of a model file
 * keeps several such texts for each call, and the calls of a built-in workload are a small part of its records.
 */
const shares = { builtIn: 0.7, ofModel: 1 / 4, texts: 1 / 8 } as const;
/** The stored requests are one string, and V8 has none above 512 MiB. */
const textBytesMax = 400 << 20;

/** Watches one run from its creation on. */
export class MemoryWatch {
  readonly #budget: HeapBudget;
  readonly #isOfModel: boolean;
  /** How many events `#textBytes` covers. */
  #counted = 0;
  #textBytes = 0;

  constructor(isOfModel: boolean) {
    this.#isOfModel = isOfModel;
    this.#budget = new HeapBudget(isOfModel ? shares.ofModel : shares.builtIn);
  }

  /** Why the run must stop; `null` while it has room. */
  check(events: readonly NodeEvent[]): string | null {
    for (const event of this.#isOfModel ? events.slice(this.#counted) : []) {
      if (event.kind === "message" && (isClient(event.message.src) || isClient(event.message.dest)))
        this.#textBytes += JSON.stringify(event.message.body).length;
    }
    this.#counted = events.length;
    const hasLongTexts = this.#textBytes > Math.min(textBytesMax, shares.texts * this.#budget.freeBytes);
    if (!hasLongTexts && !this.#budget.isSpent) return null;
    const cause = hasLongTexts
      ? "Use smaller requests and answers"
      : "Do the nodes send large messages without end? Otherwise use fewer requests";
    return `The run was stopped, because its records would fill Adrift's memory. ${cause}, as with a lower --rate or --time-limit, or ${heapAdvice}.`;
  }
}

/** Saves memory in the history of a long run. */

import type { HistoryEvent } from "../../../sim/cluster/history.ts";

/** Shorter texts need hardly more memory than a reference. */
const lengthMin = 100;

/**
 * Each answer to an append contains the whole string: after an hour, these answers would take half of the worker's
 * memory. Browsers store a slice as a reference to the original string, so the answers can share its characters.
 */
export class SharedTexts {
  /** How many events were processed. */
  #done = 0;

  /** Replaces each new answer that is a prefix of a later one with a slice of that later one. */
  share(history: HistoryEvent[]): void {
    const later = new Map<string, string>();
    for (let at = history.length - 1; at >= this.#done; at -= 1) {
      const event = history[at];
      if (typeof event?.result !== "string" || event.result.length < lengthMin) continue;
      const { key, result } = event;
      const whole = later.get(key);
      if (whole?.startsWith(result)) history[at] = { ...event, result: whole.slice(0, result.length) };
      else later.set(key, result);
    }
    this.#done = history.length;
  }
}

/** Replays the coordination service's events up to any moment. Resumes from the previous call where it can. */

import { type CoordinationEvent, CoordinationState } from "../../../../experiment/services/coordination/state.ts";

/** The longest session timeout. Client reports older than this are skipped: they make up most of the events. */
const reportsUs = 60_000_000;

export class Replay {
  #events: readonly CoordinationEvent[] = [];
  #count = 0;
  #state = new CoordinationState();

  /** The state at `atUs`, with the tree as it was after the entry `index`. Valid until the next call. */
  to(events: readonly CoordinationEvent[], atUs: number, index = Number.POSITIVE_INFINITY): CoordinationState {
    if (events !== this.#events || this.#state.atUs > atUs || this.#state.index > index) {
      this.#events = events;
      this.#count = 0;
      this.#state = new CoordinationState();
    }
    for (let next = events[this.#count]; next !== undefined && next.atUs <= atUs; next = events[this.#count]) {
      if (next.kind === "tree" && next.index > index) break;
      if (next.atUs >= atUs - reportsUs || !isReport(next)) this.#state.add(next);
      this.#count += 1;
    }
    return this.#state;
  }
}

function isReport(event: CoordinationEvent): boolean {
  return event.kind === "session" && (event.change.type === "reported" || event.change.type === "confirmed");
}

/**
 * Longer timeouts after a large command. Every board needs a long time to decode, save and apply it, and sends nothing
 * meanwhile. That silence is not a failure, and an election would only make the boards repeat the work.
 */

import type { State } from "./state.ts";
import type { Entry } from "./types.ts";

/** For each such amount in a single command, a board waits one more election timeout. */
export const largeBytes = 256 * 1024;

/** Call with the entries that this board saves or applies. */
export function allowTimeFor(state: State, entries: readonly Entry[]): void {
  for (const entry of entries) {
    if (entry.kind !== "command" || entry.data.length < largeBytes) continue;
    const timeouts = Math.floor(entry.data.length / largeBytes);
    state.patientUntil = Math.max(state.patientUntil, state.now + timeouts * state.options.electionTimeoutMaxUs);
  }
}

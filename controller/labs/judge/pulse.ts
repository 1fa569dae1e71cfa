/** Signals to a watchdog that the learner's code is making progress. */

let listener = (): void => undefined;

/** Call this at the start of each small run: it resets the watchdog's time limit. */
export function beat(): void {
  listener();
}

/** Calls `onBeat` at the start of each small run. */
export function watchPulse(onBeat: () => void): void {
  listener = onBeat;
}

/** Connects the checks to the process or worker that they run in, which has a clock and a watchdog. */

/** The process or worker of a judge. */
export type PulseWatcher = {
  /** The time that it has worked. Stalls of the machine must not count. */
  workedMs(): number;
  /** Signals progress. `isInCall`: the learner's code runs from now on, and not a check. */
  onPulse(isInCall: boolean): void;
};

/** Without a watcher no time passes, as a debugger needs. `beats` counts the calls of `beat`. */
export const pulse: { watcher: PulseWatcher | null; beats: number } = { watcher: null, beats: 0 };

/** Call this at the start of each run, or of each step if the run bounds their number. It resets the time limit of a run. */
export function beat(): void {
  pulse.beats += 1;
  pulse.watcher?.onPulse(false);
}

/** Sets the watcher of all later checks. */
export function watchPulse(watcher: PulseWatcher): void {
  pulse.watcher = watcher;
}

/** Ctrl-C, and the signals that mean the same. */

import { setTimeout as pause } from "node:timers/promises";
import type { Interruption } from "./shell.ts";

const pollEveryMs = 50;

/** Resolves when the user has pressed Ctrl-C. */
export async function untilInterrupted(interruption: Interruption): Promise<void> {
  while (!interruption.isRequested) await pause(pollEveryMs);
}

/** Calls `handle` for signals that would end this process. Returns a function that removes it. */
export function onEndSignals(handle: (signal: NodeJS.Signals) => void): () => void {
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  for (const signal of signals) process.on(signal, handle);
  return () => {
    for (const signal of signals) process.off(signal, handle);
  };
}

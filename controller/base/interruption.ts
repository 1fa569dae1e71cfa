/** Waits for Ctrl-C. */

import { setTimeout as pause } from "node:timers/promises";
import type { Interruption } from "./shell.ts";

const pollEveryMs = 50;

/** Resolves when the user has pressed Ctrl-C. */
export async function untilInterrupted(interruption: Interruption): Promise<void> {
  while (!interruption.isRequested) await pause(pollEveryMs);
}

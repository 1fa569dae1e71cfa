/** Time limits for synchronous code that count only the time in which this thread has a CPU. */

import { NoVerdict } from "../shell.ts";

/** The timeouts of the attempts, as multiples of the limit. */
const timeoutFactors = [1, 2, 4] as const;
/** Even on an idle machine, code gets a little less than its whole timeout. */
const dueShare = 0.9;

/** A timeout has passed, but the code has had too little CPU time in it. The work must start again, with the next timeout. */
export class Starved extends Error {}

/** The CPU time of this thread so far. */
export function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/** Whether the code that began at `cpuMs() === sinceMs` has used up its limit. */
export function hasUsedUp(limitMs: number, sinceMs: number): boolean {
  return cpuMs() - sinceMs >= dueShare * limitMs;
}

/** The timeout of each attempt. Node.js interrupts code only by the clock, and cannot resume it. */
export function timeoutsFor(limitMs: number): readonly number[] {
  return timeoutFactors.map((factor) => Math.min(factor * limitMs, 2 ** 31 - 1));
}

/** The error after the last attempt. Code that blocks looks the same as a machine without a free CPU. */
export function starvation(subject: string): NoVerdict {
  return new NoVerdict(
    `There is no verdict, because ${subject} has not ended in ${timeoutFactors.length} attempts, but got little CPU time. ` +
      "Does it wait for something, such as standard input? Otherwise repeat the test when this machine is less busy.",
  );
}

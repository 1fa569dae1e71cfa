/** Measures the share of the machine's processor time that a load generator takes. Only on Linux. */

import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";

/** The result of a round. `loadShare` is 1 if the generator kept all cores busy, and `null` if it is unknown. */
export type Metered<Value = number> = { readonly value: Value; readonly loadShare: number | null };

/** The unit of times in `/proc`. */
const tickMs = 10;

/** Runs `work`, and measures the process `pid`, with those of its children that end meanwhile. */
export async function metered<Value>(pid: number | null, work: () => Promise<Value>): Promise<Metered<Value>> {
  const [beforeMs, beganMs] = [processorMs(pid), performance.now()];
  const value = await work();
  const [afterMs, capacityMs] = [processorMs(pid), availableParallelism() * (performance.now() - beganMs)];
  if (beforeMs === null || afterMs === null) return { value, loadShare: null };
  // Whole ticks can exceed a very short round.
  return { value, loadShare: Math.min(1, (afterMs - beforeMs) / capacityMs) };
}

/** The sum of `utime`, `stime`, `cutime` and `cstime`: see proc(5). */
export function processorMs(pid: number | null): number | null {
  if (pid === null) return null;
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    const ticks = stat.slice(stat.lastIndexOf(")")).split(" ").slice(12, 16);
    return ticks.reduce((sum, each) => sum + tickMs * Number(each), 0);
  } catch {
    return null;
  }
}

/** Measures how long a laptop has slept. The monotonic clock may stand still meanwhile, but the uptime counts on. */

import os from "node:os";

/** macOS reports its uptime in whole seconds, so smaller differences mean nothing. */
const toleranceMs = 1_500;

/** Returns a function that gives the microseconds of sleep since this call. A wall clock that is set adds nothing. */
export function countSleep(): () => number {
  const wallLeadMs = (): number => Date.now() - performance.now();
  const uptimeLeadMs = (): number => 1_000 * os.uptime() - performance.now();
  let [wallMs, uptimeMs, sleptUs] = [wallLeadMs(), uptimeLeadMs(), 0];
  return () => {
    const stepMs = wallLeadMs() - wallMs;
    if (Math.abs(stepMs) <= toleranceMs) return sleptUs;
    // WSL is a virtual machine, whose uptime stands still too. Windows sets its wall clock afterwards.
    const missedMs = process.env["WSL_DISTRO_NAME"] === undefined ? uptimeLeadMs() - uptimeMs : stepMs;
    // If both agree, the wall clock is more exact.
    const exactMs = Math.abs(stepMs - missedMs) <= toleranceMs ? stepMs : missedMs;
    if (missedMs > toleranceMs) sleptUs += Math.round(1_000 * exactMs);
    [wallMs, uptimeMs] = [wallMs + stepMs, uptimeLeadMs()];
    return sleptUs;
  };
}

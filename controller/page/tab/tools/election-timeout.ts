/** Benches with other election timeouts. */

import type { Bench } from "../../../../hardware/model.ts";

/** The shortest election timeout that boards accept: a single lost heartbeat must not cause an election. */
export function electionMsMin({ timing }: Bench): number {
  return 2 * timing.heartbeatMs;
}

/** The bench with election timeouts between `electionMs` and twice that. Raises `electionMs` if it is too short. */
export function withElectionTimeout(bench: Bench, electionMs: number): Bench {
  const electionMinMs = Math.max(electionMs, electionMsMin(bench));
  return { ...bench, timing: { ...bench.timing, electionMinMs, electionMaxMs: 2 * electionMinMs } };
}

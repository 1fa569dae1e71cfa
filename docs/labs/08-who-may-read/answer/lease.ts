/**
 * The others' timeout begins after the question. Their clocks may be
 * fast, and the leader's own may be slow.
 */
export function leaseUntil(
  startedAt: number,
  answeredAt: number,
  electionTimeout: number,
  drift: number,
): number {
  return startedAt + (electionTimeout * (1 - drift)) / (1 + drift);
}

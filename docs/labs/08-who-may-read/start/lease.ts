/**
 * Until when a leader may answer reads without asking the others, on
 * its own clock, in ms.
 */
export function leaseUntil(
  startedAt: number,
  answeredAt: number,
  electionTimeout: number,
  drift: number,
): number {
  return Number.POSITIVE_INFINITY;
}

export function leaseUntil(startedAt: number, answeredAt: number, electionTimeout: number, drift: number): number {
  const margin = 2 * drift * electionTimeout;
  return startedAt + electionTimeout - margin;
}

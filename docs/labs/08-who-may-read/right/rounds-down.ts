export function leaseUntil(startedAt: number, answeredAt: number, electionTimeout: number, drift: number): number {
  const realMs = electionTimeout / (1 + drift);
  return Math.floor(startedAt + realMs * (1 - drift));
}

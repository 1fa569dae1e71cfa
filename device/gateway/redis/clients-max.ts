/** The limit on a board's connections. Those that standbys relay count on the leader too. */

/** What a relayed connection may hold in the buffers of its socket and of the relay. */
const connectionBytes = 320_000;

/** Redis's error for a connection above the limit. */
export const tooManyClients = "ERR max number of clients reached";

/** Redis's default, or as many as fit into a quarter of the memory. The heap may take half of it. */
export function clientsMaxFor(memoryBytes: number = Number.POSITIVE_INFINITY): number {
  return Math.min(10_000, Math.floor(memoryBytes / 4 / connectionBytes));
}

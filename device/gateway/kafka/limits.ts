/** The bounds on what Kafka's clients can make a board hold or do for them. */

const mebibyte = 1_024 * 1_024;

/** The limits of one board. */
export const limits = {
  /** One request. A longer one closes its connection. */
  frameBytes: 8 * mebibyte,
  /** The records of a producer's batch after decompression, and the most that is checked without a pause. */
  expandedBytes: 16 * mebibyte,
  expandedAtOnceBytes: mebibyte,
  /** The topics or resources of a request that administers them: all topics and boards of a cluster. */
  adminItems: 320,
  /** What a frame and a decoded item count beside their bytes. */
  frameOverheadBytes: 256,
  itemBytes: 128,
  /** The requests of a connection that are handled before the next connection has its turn. */
  shareRequests: 32,
  /** A connection's unanswered Produce requests, and their size. Any other request is handled alone. */
  pipelinedRequests: 64,
  pipelinedBytes: 4 * mebibyte,
  /** A connection is not read while it has so many unhandled bytes, and not served while it has so many unsent. */
  unhandledBytes: 65_536,
  unsentBytes: 65_536,
  /** The most that is passed to a socket at once. */
  sliceBytes: 262_144,
  /** While all connections hold more, fetches and pipelining wait, and connections that stall are closed. */
  scarceBytes: 32 * mebibyte,
  stalledUs: 2_000_000,
  /** Above this, the connection that holds the most is closed. */
  totalBytes: 64 * mebibyte,
  /** As Kafka's `connections.max.idle.ms`. */
  idleUs: 600_000_000,
  /** The batches in one response, unless the first is larger. */
  fetchBytes: mebibyte,
  /** The fetches that read at the same time. */
  readingFetches: 8,
  /** The longest that a Fetch, Produce or DeleteRecords is parked, whatever it asks for. */
  parkedMs: 60_000,
  /** The requests that wait for metadata or for room in a log. Further ones time out at once. */
  waits: 2_000,
  /** How long a request waits for this board to have a leader and to catch up. */
  catchUpUs: 2_000_000,
  /** How long requests wait for all boards to register, in a cluster without topics. Longer with slow timing. */
  registrationUs: 3_000_000,
  /** The topics that one Metadata request creates. The client asks again for the others. */
  createdTopics: 16,
} as const;

/** As many connections as fit into a quarter of the memory with full sockets, and at most 10,000. */
export function connectionsMaxFor(memoryBytes: number = Number.POSITIVE_INFINITY): number {
  return Math.min(10_000, Math.floor(memoryBytes / 4 / (limits.sliceBytes + limits.unsentBytes)));
}

/** How long a request with this timeout may be parked. */
export function parkedMsOf(timeoutMs: number): number {
  return Math.max(0, Math.min(timeoutMs, limits.parkedMs));
}

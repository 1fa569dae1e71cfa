/** The limits of the embedded broker. */

/** Limits for every connection and client, unless stated otherwise. */
export const brokerLimits = {
  /** The longest packet, including its topic. */
  packetBytesMax: 1.5 * 1024 * 1024,
  /** The longest CONNECT packet. */
  connectBytesMax: 64 * 1024,
  /** How long a client may take to send its CONNECT packet; a TLS handshake has the same time again. */
  connectTimeoutMs: 2_000,
  /** Connections that have sent nothing. Beyond it, the oldest is closed. */
  silentMax: 256,
  /** Connections that wait to be set up. Beyond it, the oldest is closed. */
  waitingMax: 2_048,
  /** Connections that are set up at the same time. */
  setupsMax: 4,
  /** Connections of all clients. Boards and the controller are always admitted. */
  connectionsMax: 2_048,
  /** Connections under one certificate. */
  connectionsPerClientMax: 256,
  /** Bytes that wait for one connection. Beyond it, the connection is closed. */
  waitingBytesMax: 4 * 1024 * 1024,
  /** A board for which more bytes wait gets no requests, so that they do not delay Raft messages. */
  waitingRequestBytesMax: 512 * 1024,
  /** Nor does it get longer payloads than this, such as large writes that all followers forward at once. They are repeated. */
  largePayloadBytesMin: 768 * 1024,
  /** Such a board still gets one payload of this size from each of this many clients. */
  reservedRequestBytesMax: 4 * 1024,
  reservedRequestsMax: 64,
  /** Bytes that wait for all connections of one client. Beyond it, the client misses messages. */
  clientWaitingBytesMax: 16 * 1024 * 1024,
  /** Average rates, for sending and receiving separately. */
  clientBytesPerSecond: 32 * 1024 * 1024,
  clientPacketsPerSecond: 8_000,
  /** Each byte of a request to a board by name counts this often. Boards serve few, so more would only delay Raft's messages. */
  boardRequestWeight: 8,
  /** Topic filters of one connection. */
  filtersMax: 64,
  /** Messages of one client in flight at QoS 2. */
  inFlightMax: 20,
} as const;

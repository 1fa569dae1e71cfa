/** Why a port closes a client's connection, and the cure. These texts contain nothing from clients, so a status may show them. */

import type { GatewayHost, Peer } from "./gateway.ts";

const reconnect = "The client must reconnect. Check the boards' links if this repeats.";

/** The reason and the cure of each cause. */
export const closingTexts = {
  malformed: [
    "The request is malformed or too large",
    "Check the client's port, its TLS setting and the size of its values.",
  ],
  unsupported: [
    "The request is malformed or not supported",
    "Check the client's version and the features that it uses.",
  ],
  tls: [
    "The TLS handshake failed",
    "Give the client TLS, the bench's authority, and a valid certificate of that authority.",
  ],
  authentication: [
    "The client's kind of authentication is not supported",
    "Turn off SASL, and use the scheme digest or ip.",
  ],
  tooMany: ["The board has too many connections", "Close unused connections, or share them in a pool."],
  slowReader: ["The client does not read what it is sent", "Let it read faster, or request less at a time."],
  memory: [
    "The connections hold too much memory, and this one more than its share",
    "Send fewer or smaller requests at a time, and read their replies.",
  ],
  idle: ["The connection was silent for too long", "The client must reconnect when it has a request."],
  killed: ["Another client has sent a command to close it", "The client must reconnect."],
  noLeader: [
    "This board has no leader, or is behind it",
    "Give the client the addresses of all boards, and check that a majority is running.",
  ],
  leaderChanged: ["The service's leader has changed, or the link to it was lost", reconnect],
  missedChanges: ["This board has missed changes, or the outcome of a write", reconnect],
  sessionEnded: [
    "The client's session has ended, or has moved to another connection",
    "If it has expired, the client must open a new one, perhaps with a longer timeout.",
  ],
  clientAhead: [
    "The client has seen a later zxid than this cluster has, so it comes from another cluster or from before a restore",
    "Check its addresses, and restart it.",
  ],
  failedSilently: ["A write with acks=0 has failed", "Set acks=1 or acks=all to receive the error."],
} as const;

/** Why a connection is closed although its client has not asked for that. */
export type ClosingCause = keyof typeof closingTexts;

/** The message in the log. The board limits its rate for each protocol and cause. */
export const closedMessage = "closed a client's connection";

/** Logs why a connection is closed. `detail` is a more exact reason, which only the log gets. */
export function reportClosing(
  host: Partial<Pick<GatewayHost, "warn">>,
  { address }: Pick<Peer, "address">,
  cause: ClosingCause,
  detail?: string,
): void {
  const [reason, cure] = closingTexts[cause];
  host.warn?.(closedMessage, { client: address, cause, reason: detail ?? reason, cure });
}

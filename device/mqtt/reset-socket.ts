/** Ends TCP connections abruptly. */

import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";

/**
 * Resets a connection, so that the kernel discards what it has not sent. Use it instead of `resetAndDestroy`, which fails
 * while the FIN of `end` is pending. Node then never closes the socket, and its process or thread never exits.
 *
 * @param stream the TLS socket above `tcp`, if there is one
 */
export function resetSocket(tcp: Socket, stream: Socket = tcp): void {
  const isFinPending = stream.writableEnded && stream.writableLength === 0 && !stream.writableFinished;
  // `resetAndDestroy` would wait for the end of the handshake, and throws for a TLS socket.
  if (isFinPending || tcp.connecting || tcp instanceof TLSSocket) tcp.destroy();
  else tcp.resetAndDestroy();
}

// Runs in the network namespace of a board, and connects clients of the controller's process to brokers and boards from there.
// The controller sends it a listening socket for each destination. A socket belongs to the namespace in which it was created,
// so the clients reach this process over the controller's loopback, and the destination over the board's cables.
import { connect } from "node:net";

process.on(
  "message",
  (/** @type {{ host: string, port: number }} */ destination, /** @type {import("node:net").Server} */ server) => {
    server.on("connection", (client) => {
      const onward = connect({ ...destination, noDelay: true });
      client.setNoDelay(true);
      client.pipe(onward).pipe(client);
      // Without a reset, the kernel would deliver old requests after a cut.
      closeTogether(client, onward);
      closeTogether(onward, client);
    });
    process.send?.("listening");
  },
);
process.on("disconnect", () => process.exit());

/**
 * @param {import("node:net").Socket} socket
 * @param {import("node:net").Socket} other
 */
function closeTogether(socket, other) {
  // "close" always follows.
  socket.on("error", () => undefined);
  socket.on("close", () => other.resetAndDestroy());
}

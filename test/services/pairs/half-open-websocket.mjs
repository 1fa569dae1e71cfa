/**
 * Replicas follow the primary's log over a WebSocket, and reconnect when it closes.
 * Bug: they send no pings. After a power cut of the primary, the connection is half open, and they wait until their own restart.
 */

import { WebSocket, WebSocketServer } from "ws";
import { isPrimary, isRepaired, openStore, primary, serve, serveReplica } from "../kit.mjs";

function lead() {
  const store = openStore();
  const server = serve((request) => {
    const response = store.handle(request);
    if (request.method === "PUT")
      for (const socket of feed.clients) socket.send(JSON.stringify(store.records.slice(-1)));
    return response;
  });
  const feed = new WebSocketServer({ server }).on("connection", (socket, { url }) => {
    socket.on("error", (error) => console.error(`lost a replica: ${error.message}`));
    socket.send(JSON.stringify(store.records.slice(Number(url.slice("/from/".length)))));
  });
}

function follow(replica) {
  const socket = new WebSocket(`ws://${primary}/from/${replica.length}`, { handshakeTimeout: 2_000 });
  socket.on("open", () => {
    console.log(`following the primary from record ${replica.length}`);
    if (isRepaired) closeWhenSilent(socket);
  });
  socket.on("message", (records) => replica.apply(JSON.parse(records)));
  socket.on("error", (error) => console.error(`lost the primary: ${error.message}`));
  socket.on("close", () => setTimeout(follow, 500, replica));
}

function closeWhenSilent(socket) {
  const pings = setInterval(() => socket.ping(), 2_000);
  const deadline = setTimeout(() => socket.terminate(), 5_000);
  socket.on("pong", () => deadline.refresh());
  socket.on("close", () => {
    clearInterval(pings);
    clearTimeout(deadline);
  });
}

if (isPrimary) lead();
else follow(serveReplica());

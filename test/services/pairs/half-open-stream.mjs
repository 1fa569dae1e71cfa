/**
 * Replicas tail the primary's log over plain TCP, and reconnect when the stream closes.
 * Bug: they only read, without keep-alive. After a power cut of the primary, the stream is half open until their own restart.
 */

import net from "node:net";
import { isPrimary, isRepaired, lineOf, openStore, primaryHost, readMessages, serve, serveReplica } from "../kit.mjs";

const streamPort = 9000;

function lead() {
  const store = openStore();
  const replicas = new Set();
  const streams = net.createServer((socket) => {
    socket.on("close", () => replicas.delete(socket));
    readMessages(socket, ({ from }) => {
      console.log(`a replica follows from record ${from}`);
      socket.write(lineOf(store.records.slice(from)));
      replicas.add(socket);
    });
  });
  streams.listen(streamPort);
  serve((request) => {
    const response = store.handle(request);
    if (request.method === "PUT") for (const socket of replicas) socket.write(lineOf(store.records.slice(-1)));
    return response;
  });
}

function follow(replica) {
  const socket = net.connect(streamPort, primaryHost, () => {
    console.log("connected to the primary");
    if (isRepaired) socket.setKeepAlive(true, 5_000);
    socket.write(lineOf({ from: replica.length }));
  });
  readMessages(socket, replica.apply).on("close", () => setTimeout(follow, 500, replica));
}

if (isPrimary) lead();
else follow(serveReplica());

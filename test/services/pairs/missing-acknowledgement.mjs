/**
 * The primary sends each replica one batch at a time over TCP, waits for its acknowledgement, and reconnects when the stream closes.
 * Bug: it waits without a timeout. If a crash or a power cut loses a batch, replication stops until the primary restarts.
 */

import { EventEmitter, once } from "node:events";
import net from "node:net";
import { ask, isPrimary, isRepaired, lineOf, openStore, peers, primary, readMessages, repeat, serve } from "../kit.mjs";

const replicationPort = 9000;
const store = openStore();

function replicateTo(host) {
  const acknowledgements = new EventEmitter();
  let socket;
  let confirmed = 0;

  function connect() {
    socket = net.connect(replicationPort, host, () => console.log(`connected to ${host}`));
    readMessages(socket, ({ end }) => acknowledgements.emit(`${end}`)).on("close", () => setTimeout(connect, 500));
  }

  connect();
  repeat(`replication to ${host}`, 100, async () => {
    const records = store.records.slice(confirmed, confirmed + 500);
    if (records.length === 0 || socket.readyState !== "open") return;
    const end = confirmed + records.length;
    socket.write(lineOf({ records, end }));
    await once(acknowledgements, `${end}`, isRepaired ? { signal: AbortSignal.timeout(2_000) } : {});
    confirmed = end;
  });
}

function receive(socket, { records, end }) {
  try {
    store.append(records.filter(([path]) => !store.values.has(path)));
    socket.write(lineOf({ end }));
  } catch (error) {
    console.error(`cannot store a batch: ${error.message}`);
  }
}

if (isPrimary) {
  for (const peer of peers) replicateTo(peer.split(":")[0]);
  serve(store.handle);
} else {
  net.createServer((socket) => readMessages(socket, (batch) => receive(socket, batch))).listen(replicationPort);
  serve((request) => (request.method === "GET" ? store.handle(request) : ask(primary, request)));
}

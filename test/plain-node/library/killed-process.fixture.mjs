/** A victim and its peer, with many connections. The test orders the phases of real processes, and the clock those of simulated ones. */

import { once } from "node:events";
import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { isSimulated, printResult, serve } from "./batch.fixture.mjs";
import { End } from "./end.fixture.mjs";
import { settle } from "./network.fixture.mjs";

const simulatedPort = 9_000;
/** The victim is stopped at 1,450 ms, and killed at 1,950 ms. */
const timetables = {
  n0: { listen: 0, victim1: 1_000, victim2: 1_200 },
  n1: {
    connect: 100,
    peer1: 1_100,
    peer2: 1_300,
    connectLate: 1_500,
    stopped: 1_800,
    killed: 2_100,
    killed2: 2_200,
    killed3: 2_300,
    finish: 2_400,
  },
};

/** @type {Map<object, End>} This process's end of each connection. */
const ends = new Map();

/** @param {object[]} connections Each has the options of both ends, and its steps by phase. */
export async function takePart(connections) {
  if (!isSimulated) {
    process.on("message", async (phase) => process.send({ result: await perform(phase, connections) }));
    return;
  }
  serve();
  for (const [phase, atMs] of Object.entries(timetables[process.env.ADRIFT_NODE])) {
    await sleep(atMs - performance.now());
    const result = await perform(phase, connections);
    if (phase === "finish") for (const events of result) printResult(events);
  }
}

/** @type {(phase: string, connections: object[]) => Promise<unknown>} */
async function perform(phase, connections) {
  const [early, late] = [false, true].map((isLate) => connections.filter((each) => each.isLate === isLate));
  if (phase === "listen") return listen(early);
  if (phase === "finish") return finish(connections);
  if (phase === "connect") await connect(early);
  if (phase === "connectLate") await connect(late);
  for (const [connection, end] of ends) connection[phase]?.(end);
  await settleEnds();
}

function settleEnds() {
  return settle(() => Array.from(ends.values(), (end) => end.progress));
}

/** @type {(connections: object[]) => Promise<number>} Returns the port. */
async function listen(connections) {
  const server = net.createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
    const connection = connections[ends.size];
    socket.allowHalfOpen = connection.victim.allowHalfOpen;
    ends.set(connection, new End(socket, connection.victim));
  });
  await once(isSimulated ? server.listen(simulatedPort) : server.listen(0, "127.0.0.1"), "listening");
  return server.address().port;
}

/** @type {(connections: object[]) => Promise<void>} The victim recognizes the connections by their order. */
async function connect(connections) {
  const place = isSimulated ? { host: "n0", port: simulatedPort } : { host: "127.0.0.1", port: process.argv[2] };
  for (const connection of connections) {
    const socket = net.connect({ ...place, ...connection.peer, noDelay: true }).pause();
    await once(socket, "connect");
    ends.set(connection, new End(socket, connection.peer));
    // The next handshake must not overtake the last packet of this one.
    if (isSimulated) await sleep(2);
  }
}

/** @type {(connections: object[]) => Promise<string[][]>} Reads each connection to its end, and returns the events. */
async function finish(connections) {
  const sockets = Array.from(ends.values(), ({ socket }) => socket.resume());
  while (!sockets.every((socket) => socket.destroyed || socket.readableEnded)) await settleEnds();
  await settleEnds();
  return connections.map((connection) => ends.get(connection).events);
}

/** Connections and datagram sockets that record what they see. */

import { randomInt } from "node:crypto";
import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import { setImmediate as nextIteration, setTimeout as sleep } from "node:timers/promises";
import { block, isSimulated, outcomeOf } from "./batch.fixture.mjs";
import { End } from "./end.fixture.mjs";

export { violations } from "./guarantees.fixture.mjs";

const host = "127.0.0.1";

/** A reaction takes up to three iterations of the event loop, and each round trip at least two. */
const quietRoundTrips = 4;
/** The simulator delays a read by 1 ms. */
const quietMs = 3;

const echo = isSimulated ? null : await bindDatagrams();

/** Lets all packets arrive that are on their way. On loopback, they are ahead of a datagram that is sent later. */
async function letPacketsArrive() {
  if (echo === null) return sleep(quietMs);
  for (let trip = 0; trip < quietRoundTrips; trip += 1) {
    echo.send("", echo.address().port, host);
    await once(echo, "message");
    await nextIteration();
  }
}

/** @type {(stateOf: () => unknown, isPending?: () => boolean) => Promise<void>} Waits until nothing changes any more. */
export async function settle(stateOf, isPending = () => false) {
  let before;
  do {
    before = JSON.stringify(stateOf());
    await letPacketsArrive();
  } while (isPending() || JSON.stringify(stateOf()) !== before);
}

/** The kernel delivers what was sent, but Node does not look before the next step. */
export function stall() {
  block(isSimulated ? quietMs : 1);
}

/** Waits for a random time, which may be none. */
export async function hesitate() {
  await [() => undefined, stall, nextIteration, () => sleep(1)][randomInt(4)]();
}

/** @typedef {{ allowHalfOpen: boolean, isPaused: boolean }} EndOptions A paused end leaves all bytes in the kernel. */

/** @type {(clientOptions: EndOptions, serverOptions: EndOptions) => Promise<object>} Opens a connection, whose server stays open. */
export async function connect(clientOptions, serverOptions) {
  const listener = net.createServer({ ...serverOptions, pauseOnConnect: true, noDelay: true });
  await once(listener.listen(0, host), "listening");
  const { port } = listener.address();
  const socket = net.connect({ host, port, ...clientOptions, noDelay: true }).pause();
  const [[accepted]] = await Promise.all([once(listener, "connection"), once(socket, "connect")]);
  const [client, server] = [new End(socket, clientOptions), new End(accepted, serverOptions)];
  const listenerEvents = [];
  listener.on("connection", (further) => further.end());
  const settleEnds = () =>
    settle(
      () => [client.progress, server.progress],
      () => client.awaits(server) || server.awaits(client),
    );
  await settleEnds();
  return {
    client,
    server,
    settle: settleEnds,
    closeListener: () => listener.close((error) => listenerEvents.push(outcomeOf(error))),
    connectAgain: () =>
      once(net.connect(port, host).resume(), "close")
        .then(
          () => undefined,
          (error) => error,
        )
        .then((error) => listenerEvents.push(`connect: ${outcomeOf(error)}`)),
    finish: () => {
      const seen = structuredClone({ client: client.events, server: server.events, listener: listenerEvents });
      for (const each of [socket, accepted]) each.destroy();
      listener.close();
      return seen;
    },
  };
}

/** @type {(count: number) => Promise<object>} Binds datagram sockets, which the steps name by their index. */
export async function datagramSockets(count) {
  const sockets = await Promise.all(Array.from({ length: count }, bindDatagrams));
  const ports = sockets.map((socket) => socket.address().port);
  const events = sockets.map(() => []);
  for (const [at, socket] of sockets.entries()) {
    socket.on("message", ({ length }, { port }) => events[at].push(`${length} bytes from ${ports.indexOf(port)}`));
    socket.on("error", (error) => events[at].push(outcomeOf(error)));
  }
  const attempt = async (at, name, call) => {
    const error = await new Promise((resolve) => call(sockets[at], resolve)).catch((thrown) => thrown);
    events[at].push(`${name}: ${outcomeOf(error)}`);
  };
  const send =
    (bytes, ...place) =>
    (socket, done) =>
      socket.send(Buffer.alloc(bytes), ...place, done);
  return {
    sendTo: (at, to, bytes) => attempt(at, "send", send(bytes, ports[to], host)),
    send: (at, bytes) => attempt(at, "send", send(bytes)),
    connect: (at, to) => attempt(at, "connect", (socket, done) => socket.connect(ports[to], host, done)),
    disconnect: (at) => attempt(at, "disconnect", (socket, done) => done(socket.disconnect())),
    close: (at) => attempt(at, "close", (socket, done) => socket.close(done)),
    settle: () => settle(() => events),
    finish: async () => {
      const seen = structuredClone(events);
      for (const at of sockets.keys()) await attempt(at, "close", (socket, done) => socket.close(done));
      return seen;
    },
  };
}

async function bindDatagrams() {
  const socket = dgram.createSocket("udp4");
  await once(socket.bind(0, host), "listening");
  return socket;
}

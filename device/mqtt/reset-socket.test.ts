import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { connect as connectTls, TLSSocket } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { createTestAuthority } from "./certificates.fixture.ts";
import { secureContextOf } from "./connection.ts";
import { resetSocket } from "./reset-socket.ts";

async function connectPair(): Promise<{ readonly tcp: Socket; readonly peer: Socket }> {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const tcp = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [[peer]] = await Promise.all([once(server, "connection"), once(tcp, "connect")]);
  server.close();
  onTestFinished(() => peer.destroy());
  return { tcp, peer };
}

/** Ends the stream, and resets it before the event loop has sent the FIN. Rejects if the socket reports an error. */
async function resetWhileEnding(tcp: Socket, stream: Socket): Promise<void> {
  stream.end();
  await new Promise((resolve) => process.nextTick(resolve));
  resetSocket(tcp, stream);
  await once(tcp, "close");
}

test("given an open connection, when it is reset, then the peer receives a reset", async () => {
  const { tcp, peer } = await connectPair();
  resetSocket(tcp);
  expect(await once(peer.resume(), "error")).toMatchObject([{ code: "ECONNRESET" }]);
});

test("given a pending FIN, when the connection is reset, then its socket closes", async () => {
  const { tcp } = await connectPair();
  await expect(resetWhileEnding(tcp, tcp)).resolves.toBeUndefined();
});

test("given a pending FIN of an encrypted connection, when it is reset, then its socket closes", async () => {
  const { tcp, peer } = await connectPair();
  const secureContext = secureContextOf(createTestAuthority().keysFor("broker"));
  new TLSSocket(peer, { isServer: true, secureContext }).on("error", () => undefined);
  const stream = connectTls({ socket: tcp, host: "127.0.0.1", secureContext });
  await once(stream, "secureConnect");
  await expect(resetWhileEnding(tcp, stream)).resolves.toBeUndefined();
});

test("given only the TLS socket of a connection, when it is reset, then it is destroyed", async () => {
  const { tcp } = await connectPair();
  const stream = new TLSSocket(tcp);
  resetSocket(stream);
  expect(stream.destroyed).toBe(true);
});

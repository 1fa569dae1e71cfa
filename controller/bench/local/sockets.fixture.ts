/** Sockets for tests: a server and clients that record what they receive. */

import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { listen } from "../../base/ports.ts";

/** One end of a connection, with the received text. */
export type TestSocket = {
  readonly socket: Socket;
  text(): string;
  /** Whether and how the connection was closed. */
  state(): "open" | "ended" | "reset" | "closed";
};

export type TestServer = { readonly port: number; readonly sockets: TestSocket[]; close(): Promise<void> };

export async function createTestServer(): Promise<TestServer> {
  const sockets: TestSocket[] = [];
  const server: Server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) =>
    sockets.push(recordSocket(socket)),
  );
  const port = await listen(server, 0);
  return {
    port,
    sockets,
    async close() {
      for (const { socket } of sockets) socket.destroy();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}

export async function dial(port: number): Promise<TestSocket> {
  const socket = connect({ host: "127.0.0.1", port, noDelay: true, allowHalfOpen: true });
  await once(socket, "connect");
  return recordSocket(socket);
}

function recordSocket(socket: Socket): TestSocket {
  let text = "";
  let state: ReturnType<TestSocket["state"]> = "open";
  socket.on("data", (bytes) => {
    text += bytes.toString();
  });
  socket.on("end", () => {
    state = "ended";
  });
  socket.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "ECONNRESET" || error.code === "EPIPE") state = "reset";
  });
  socket.on("close", () => {
    if (state === "open") state = "closed";
  });
  return { socket, text: () => text, state: () => state };
}

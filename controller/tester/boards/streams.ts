/**
 * Carries a node's TCP connections to its backing services over the channel between its agent and the controller. So the
 * services need no port on the bench's network, and on a rack the traffic passes the board's cable, under the rack's keys.
 */

import { connect, type Socket } from "node:net";
import { resetSocket } from "../../../device/mqtt/reset-socket.ts";
import type { StreamPart } from "./protocol.ts";

/** One end of all connections of one agent. The agent's end opens them. */
export class Streams {
  readonly #send: (part: StreamPart) => void;
  readonly #ports: readonly number[];
  readonly #sockets = new Map<number, Socket>();
  #opened = 0;

  /** @param ports The ports of this machine's loopback that the other end may open. */
  constructor(send: (part: StreamPart) => void, ports: readonly number[] = []) {
    this.#send = send;
    this.#ports = ports;
  }

  /** Joins an accepted connection to a port at the other end. */
  open(socket: Socket, port: number): void {
    this.#opened += 1;
    this.#send({ id: this.#opened, type: "open", port });
    this.#follow(this.#opened, socket);
  }

  receive(part: StreamPart): void {
    const { id } = part;
    const socket = this.#sockets.get(id);
    switch (part.type) {
      case "open":
        if (this.#ports.includes(part.port)) this.#follow(id, connect({ host: "127.0.0.1", port: part.port }));
        else this.#send({ id, type: "reset" });
        return;
      case "data":
        socket?.write(part.base64, "base64");
        return;
      case "end":
        socket?.end();
        return;
      case "reset":
        this.#sockets.delete(id);
        if (socket !== undefined) resetSocket(socket);
        return;
      default:
        part satisfies never;
    }
  }

  /** Resets all connections, since the other end is gone. */
  close(): void {
    for (const id of this.#sockets.keys()) this.receive({ id, type: "reset" });
  }

  #follow(id: number, socket: Socket): void {
    const send = (part: StreamPart): void => {
      if (this.#sockets.get(id) === socket) this.#send(part);
    };
    this.#sockets.set(id, socket);
    socket.allowHalfOpen = true;
    socket.setNoDelay(true);
    socket.on("data", (bytes) => send({ id, type: "data", base64: bytes.toString("base64") }));
    socket.on("end", () => send({ id, type: "end" }));
    socket.on("error", () => send({ id, type: "reset" }));
    socket.on("close", () => this.#sockets.get(id) === socket && this.#sockets.delete(id));
  }
}

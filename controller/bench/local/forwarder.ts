/** A TCP proxy in front of a broker, which takes the place of the cables between a client and the broker. */

import { createServer, type Server, type Socket } from "node:net";
import { BrokerConnections } from "../../../device/broker/broker-connections.ts";
import { listen } from "../../base/ports.ts";
import { type Directions, type EndName, Link } from "./link.ts";

const listenAgainMs = 100;

/**
 * Forwards the open directions. While the path is cut, it accepts new connections but does not forward them. While the path is
 * whole and no process runs at its far end, it refuses them, as that machine would.
 */
export class Forwarder {
  readonly port: number;
  readonly #server: Server;
  readonly #links = new Set<Link>();
  /** The broker's own limits for connections, since a flood of them would also delay the boards' messages here. */
  readonly #connections = new BrokerConnections(() => {});
  #directions: Directions = { toBroker: true, toClient: true };
  #isServed = true;
  #isClosed = false;
  /** The last change between listening and refusing. Each waits for the one before. */
  #changing: Promise<void> = Promise.resolve();

  /** Listens on a port of 127.0.0.1, or a free one for 0. @throws an error with code EADDRINUSE if it is taken. */
  static async open(port: number, brokerPort: number): Promise<Forwarder> {
    const server = createServer({ noDelay: true, allowHalfOpen: true });
    return new Forwarder(server, await listen(server, port), brokerPort);
  }

  private constructor(server: Server, port: number, brokerPort: number) {
    this.#server = server;
    this.port = port;
    server.on("connection", (socket) => this.#connections.queue(socket, () => this.#open(socket, brokerPort)));
  }

  #open(socket: Socket, brokerPort: number): void {
    const link: Link = new Link(socket, this.#directions, brokerPort, () => this.#links.delete(link));
    this.#links.add(link);
    socket.once("data", () => this.#connections.finishSetup(socket));
  }

  /** The number of connections, including closed ones whose end a cut still hides. */
  get connections(): number {
    return this.#links.size;
  }

  setDirections(directions: Directions): void {
    if (directions.toBroker === this.#directions.toBroker && directions.toClient === this.#directions.toClient) return;
    this.#directions = directions;
    for (const link of this.#links) link.setDirections(directions);
    this.#listenOrRefuse();
  }

  /** Whether the process at the far end runs. */
  setServed(isServed: boolean): void {
    this.#isServed = isServed;
    this.#listenOrRefuse();
  }

  #listenOrRefuse(): void {
    this.#changing = this.#changing.then(async () => {
      const { toBroker, toClient } = this.#directions;
      const shouldListen = this.#isServed || !toBroker || !toClient;
      if (this.#isClosed || shouldListen === this.#server.listening) return;
      // Closing the server leaves its connections open.
      if (!shouldListen) this.#server.close();
      // Another program may have taken the port meanwhile.
      else await listen(this.#server, this.port).catch(() => setTimeout(() => this.#listenOrRefuse(), listenAgainMs));
    });
  }

  /** The machine at this end lost its power. The other end gets a reset once the path is whole. */
  losePower(end: EndName): void {
    for (const link of this.#links) link.losePower(end);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#changing;
    this.#connections.resetAll();
    for (const link of this.#links) link.destroy();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

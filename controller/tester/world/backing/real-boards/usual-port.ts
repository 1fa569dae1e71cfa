/**
 * The usual port of a backing service, such as 6379, on the loopback that the nodes share with all other programs of this machine.
 * Only Linux shows which node has opened a connection.
 */

import { connect, createServer, type Socket } from "node:net";
import { resetSocket } from "../../../../../device/mqtt/reset-socket.ts";
import { listen } from "../../../../base/ports.ts";
import type { BuiltInService } from "../../../../experiment/programs/backing.ts";
import { isListening } from "../../../programs/local-ports.ts";
import type { SocketOwners } from "../../../programs/process/socket-owners.ts";
import { serviceFacts } from "../../../programs/service-hosts.ts";
import type { ServiceRoutes } from "./service-routes.ts";

const watchEveryMs = 200;

/** Serves the port if it is free. Otherwise it watches whether the nodes use the server that has it. */
export class UsualPort {
  readonly #service: BuiltInService;
  readonly #routes: ServiceRoutes;
  readonly #owners: SocketOwners;
  readonly #port: number;
  readonly #server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  /** Set if another program has the port. */
  #watch: NodeJS.Timeout | null = null;
  /** The first node that was seen with a connection to that program. */
  #strayNode: string | null = null;
  #hasRejected = false;

  constructor(service: BuiltInService, routes: ServiceRoutes, owners: SocketOwners) {
    this.#service = service;
    this.#routes = routes;
    this.#owners = owners;
    this.#port = serviceFacts[service].port;
  }

  async open(): Promise<void> {
    // A server on ::1 leaves 127.0.0.1 free, but gets the connections to `localhost`.
    if (!(await isListening(this.#port)) && (await listen(this.#server, this.#port).catch(() => null)) !== null) return;
    this.#watch = setInterval(() => {
      this.#strayNode ??= this.#owners.nodeConnectedTo(this.#port);
    }, watchEveryMs);
  }

  /** Why the run can have no verdict; `null` if the nodes have not used another server in place of the service. */
  get doubt(): string | null {
    const service = this.#service;
    const advice = `Let the program read ${serviceFacts[service].variable}`;
    const place = `localhost:${this.#port}`;
    const taken = `${place} belongs to another server on this machine. ${advice}, or stop that server.`;
    if (this.#strayNode !== null) return `${this.#strayNode} has connected to port ${this.#port}, but ${taken}`;
    // The watch misses short connections, and all on other systems.
    if (this.#routes.isUsed(service)) return null;
    const unused = `No node has connected to the ${service} of --with`;
    if (this.#watch !== null) return `${unused}, and ${taken}`;
    return this.#hasRejected ? `${unused}, and ${place} has rejected a process that is not a node's. ${advice}.` : null;
  }

  close(): Promise<void> {
    clearInterval(this.#watch ?? undefined);
    for (const socket of this.#sockets) resetSocket(socket);
    return new Promise((resolve) => this.#server.close(() => resolve()));
  }

  /** Another program, such as a second test, must not change the data of this run. */
  #accept(near: Socket): void {
    const owner = this.#owners.ownerOf(near.remotePort ?? 0, this.#port);
    const entry = this.#routes.entryOf(this.#service, owner.kind === "node" ? owner.node : null);
    if (owner.kind === "other" || entry === null) {
      this.#hasRejected = true;
      resetSocket(near.on("error", () => undefined));
      return;
    }
    const far = connect({ ...entry, noDelay: true, allowHalfOpen: true });
    this.#pipe(near, far);
    this.#pipe(far, near);
  }

  #pipe(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.on("error", () => resetSocket(to)).on("close", () => this.#sockets.delete(from));
    from.pipe(to);
  }
}

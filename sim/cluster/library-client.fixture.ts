/** Runs the client library on a simulated bench. */

import type { ClientPort } from "../../device/client/port.ts";
import type { AnyRequest } from "../../device/transport/envelope.ts";
import type { Reply, Request } from "../../device/transport/protocol.ts";
import { noTicket, type Ticket } from "../kernel/queue.ts";
import type { World } from "./world.ts";

/** The connection, clock and timer of one simulated client. Time passes only while the world runs. */
export class SimulatedClientPort implements ClientPort {
  readonly #world: World;
  readonly #publish: (request: Request) => void;
  #wake: Ticket = noTicket;

  /** Replaces the client `name`, which must not be used otherwise. Calls `onReply` with its replies. */
  constructor(world: World, name: string, onReply: (reply: Reply) => void) {
    const client = world.clients.find((each) => each.name === name);
    if (client === undefined) throw new RangeError(`There is no client ${name} on this bench.`);
    this.#world = world;
    this.#publish = client.replaceWith(onReply);
  }

  /** Publishes operations. Other requests are ignored: tests read the state of boards from the world. */
  publish(requests: readonly AnyRequest[]): void {
    for (const request of requests) {
      if (request.type === "register" || request.type === "command" || request.type === "query") this.#publish(request);
    }
  }

  nowUs(): number {
    return this.#world.nowUs;
  }

  wakeAt(atUs: number, wake: () => void): void {
    const { queue } = this.#world;
    queue.cancel(this.#wake);
    this.#wake = queue.at(Math.max(atUs, queue.nowUs), wake);
  }

  /** Calls `callback` later in the same microsecond. */
  defer(callback: () => void): void {
    this.#world.queue.at(this.#world.nowUs, callback);
  }
}

/** The ports of the backing services in the simulated network: each joins a TCP connection to a connection of the boards. */

import type { Place, StreamEvent } from "../../../../device/program/protocol/sockets.ts";
import type { Random } from "../../../../device/random.ts";
import type { ServiceHost } from "../../programs/service-hosts.ts";
import type { Conversation } from "../sockets/conversation.ts";
import { bytesOf, dataOf } from "../sockets/payload.ts";
import { TcpEndpoint } from "../sockets/tcp-endpoint.ts";
import type { Wire } from "../sockets/wire.ts";
import { type BackingLinks, resetChance } from "./links.ts";
import type { BackingServices } from "./services.ts";

/** What the ports need of their run. */
export type PortParts = {
  readonly hosts: readonly ServiceHost[];
  readonly services: BackingServices;
  readonly links: BackingLinks;
  readonly random: Random;
};

/** A connection that a node has begun. */
export type Caller = {
  readonly wire: Wire;
  readonly node: string;
  readonly place: Place;
  readonly conversation: Conversation;
};

/** The ports of one run. */
export class ServicePorts {
  readonly #parts: PortParts;

  constructor(parts: PortParts) {
    this.#parts = parts;
  }

  /** `undefined` unless this is the address of a service, with whichever port. */
  hostAt(address: string): ServiceHost | undefined {
    return this.#parts.hosts.find((host) => host.address === address);
  }

  /** Creates the end for a SYN; `null` if the port is closed. */
  accept(host: ServiceHost, port: number, { wire, node, place, conversation }: Caller): TcpEndpoint | null {
    const { services, links, random } = this.#parts;
    const received = (bytes: Uint8Array): void => {
      if (links.isResetting(node) && random.chance(...resetChance)) {
        conversation.traceOfServer(dataOf(bytes)).lose("reset");
        endpoint.abort();
      } else endpoint.write(dataOf(bytes));
    };
    const connection =
      port === host.port ? services.connect(host, { ...place, received, closed: () => endpoint.close() }) : null;
    if (connection === null) return null;
    const emit = (event: StreamEvent): void => {
      if (event.kind === "data") {
        endpoint.noteRead(event.data.length);
        connection.write(bytesOf(event.data));
      } else if (event.kind === "end") {
        connection.close();
        endpoint.close();
      }
    };
    const endpoint: TcpEndpoint = new TcpEndpoint({
      wire,
      node: host.service,
      peerNode: node,
      emit,
      traceOf: conversation.traceOfServer,
      onGone: () => connection.close(),
    });
    return endpoint;
  }
}

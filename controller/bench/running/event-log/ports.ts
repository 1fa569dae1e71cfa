/** Sends single requests to the boards' ports for Kafka's clients, each on a connection of its own. */

import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import {
  type ApiName,
  apis,
  decodeResponse,
  encodeRequest,
  FrameSplitter,
  type RequestInput,
  type ResponseBody,
} from "../../../../device/gateway/kafka/codec/index.ts";
import { secureContextOf } from "../../../../device/mqtt/connection.ts";
import { sharedLookup } from "../../../../device/mqtt/host-names.ts";
import type { Keys } from "../../../../device/mqtt/keys.ts";

/** A board's port. */
export type Address = { readonly host: string; readonly port: number };

/** What a board with current metadata has reported. */
export type Directory = {
  /** The board that answered. */
  readonly board: Address;
  /** Raft's leader, which coordinates all groups. */
  readonly coordinator: Address;
  /** The boards that are not fenced, by their numbers. */
  readonly addresses: ReadonlyMap<number, Address>;
};

/** A board has not answered, or cannot answer now. The message is a clause that names it. */
export class NoAnswer extends Error {}

const responseBytesMax = 16 * 1_024 * 1_024;

/** The ports of one cluster. */
export class Ports {
  readonly #bootstrap: readonly Address[];
  readonly #keys: Keys | null;
  readonly #sockets = new Set<Socket>();

  constructor(bootstrap: readonly Address[], keys: Keys | null) {
    this.#bootstrap = bootstrap;
    this.#keys = keys;
  }

  /** Asks all boards at once, so that one that is cut off delays nothing. @throws {NoAnswer} if none is current. */
  directory(withinMs: number): Promise<Directory> {
    const answers = this.#bootstrap.map(async (board) => {
      const { brokers, controllerId } = await this.ask(board, "metadata", { topics: [] }, withinMs);
      const addresses = new Map(brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]));
      const coordinator = addresses.get(controllerId);
      if (coordinator === undefined) throw new NoAnswer(`${addressText(board)} has no leader`);
      return { board, coordinator, addresses };
    });
    return Promise.any(answers).catch(({ errors }: AggregateError) => {
      throw new NoAnswer(errors.map(({ message }: Error) => message).join("; "));
    });
  }

  /** Sends a request in its newest version. @throws {NoAnswer} */
  ask<Name extends ApiName>(
    address: Address,
    name: Name,
    body: RequestInput<NoInfer<Name>>,
    withinMs: number,
  ): Promise<ResponseBody<Name>> {
    const header = { name, version: apis[name].last, correlationId: 1, clientId: "adrift-topics" };
    const keys = this.#keys;
    const place = { ...address, lookup: sharedLookup };
    const socket: Socket =
      keys === null ? connect(place) : connectTls({ ...place, secureContext: secureContextOf(keys) });
    const frames = new FrameSplitter(responseBytesMax);
    this.#sockets.add(socket);
    return new Promise((resolve, reject) => {
      const fail = (reason: string): void => {
        reject(new NoAnswer(`${addressText(address)} ${reason}`));
        socket.destroy();
      };
      const timer = setTimeout(fail, withinMs, "does not answer");
      socket.on("data", (bytes: Uint8Array) => {
        const [frame] = frames.add(bytes);
        if (frame === undefined && frames.refusedLength === null) return;
        const response = frame === undefined ? null : decodeResponse(header, frame);
        if (response === null) fail("does not speak the Kafka protocol");
        else resolve(response);
        socket.destroy();
      });
      socket.on("error", ({ code, message }: NodeJS.ErrnoException) => fail(`is unreachable (${code ?? message})`));
      socket.on("close", () => {
        clearTimeout(timer);
        this.#sockets.delete(socket);
        fail("closed the connection");
      });
      socket.write(encodeRequest(header, body));
    });
  }

  /** Ends the requests that still wait. */
  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** `host:port` */
export function addressText({ host, port }: Address): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

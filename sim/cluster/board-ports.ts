/** The TCP ports of a simulated board during one boot: they connect streams with the gateways of its services. */

import { GatewayDriver } from "../../device/gateway/driver.ts";
import type { Gateway, GatewayHost, PortEffects } from "../../device/gateway/gateway.ts";
import type { Random } from "../../device/random.ts";
import type { Port, Stream } from "../network/streams.ts";
import type { ServiceGateway } from "../services/service.ts";
import type { Ports, SimBoard } from "./sim-board.ts";

/** The gateway of a service, and the service's random numbers. */
export type PortSettings = { readonly service: string; readonly gateway: ServiceGateway; readonly random: Random };

/** All ports of one process. */
export class BoardPorts implements Ports {
  readonly driver: GatewayDriver;
  readonly #byService = new Map<string, SimPort>();

  constructor(board: SimBoard, ports: readonly PortSettings[]) {
    const driven = ports.map((settings) => {
      const host = hostOf(board, settings);
      const gateway = settings.gateway.create(host);
      const port = new SimPort(board, gateway);
      this.#byService.set(settings.service, port);
      return { name: host.name, protocol: settings.gateway.protocol, gateway, port };
    });
    this.driver = new GatewayDriver(driven, {
      nowUs: () => board.monotonicUs,
      forward(requests) {
        const { replica } = board;
        replica?.batch(() => {
          for (const request of requests) replica.forward(request);
        });
      },
    });
  }

  /** The port of a service; `null` if it has none, or the process has ended. */
  portOf(service: string): Port | null {
    return this.#byService.get(service) ?? null;
  }

  ended(hasPower: boolean): void {
    for (const { streams } of this.#byService.values()) {
      for (const stream of streams.values()) {
        if (hasPower) stream.reply(null);
        else stream.forget();
      }
    }
    this.#byService.clear();
  }
}

class SimPort implements Port {
  /** The open connections, by their ids. */
  readonly streams = new Map<number, Stream>();
  readonly #board: SimBoard;
  readonly #gateway: Gateway;

  constructor(board: SimBoard, gateway: Gateway) {
    this.#board = board;
    this.#gateway = gateway;
  }

  connected(stream: Stream): void {
    this.streams.set(stream.id, stream);
    this.#gateway.connected(stream.id, { address: "10.0.0.1", port: stream.id }, this.#board.monotonicUs);
  }

  received(stream: Stream, bytes: Uint8Array): void {
    this.#gateway.receive(stream.id, bytes, this.#board.monotonicUs);
  }

  disconnected(stream: Stream): void {
    this.streams.delete(stream.id);
    this.#gateway.disconnected(stream.id);
  }

  execute({ send, close }: PortEffects): void {
    for (const { connection, bytes } of send) this.streams.get(connection)?.reply(bytes);
    for (const connection of close) {
      this.streams.get(connection)?.reply(null);
      this.streams.delete(connection);
    }
  }
}

/** A simulated board is never short of time or buffers, and measures nothing. */
function hostOf(board: SimBoard, settings: PortSettings): GatewayHost {
  const random = settings.random.fork(`gateway ${board.name} ${board.boots}`);
  const secrets = random.fork("passwords");
  return {
    name: `${board.name}.${settings.gateway.protocol}.${board.boots}`,
    board: board.name,
    machine: (name) => board.replica?.machines?.machines.get(name),
    standing: () => (board.status?.role === "leader" ? "leader" : "follower"),
    random,
    createSecret: () => secrets.between(0, Number.MAX_SAFE_INTEGER).toString(16).padStart(32, "0"),
    isCongested: () => false,
    hasTime: () => true,
    figures: () => ({ uptimeMs: 0, openFiles: null, openFilesMax: null, diskBytes: 0, members: null }),
    warn: () => undefined,
  };
}

/** The services of one world: their parts, their gateways on the boards, and the TCP streams to them. */

import { createRandom } from "../../device/random.ts";
import type { NodeName } from "../../hardware/model.ts";
import type { Invariants } from "../checks/invariants.ts";
import type { Fingerprint } from "../kernel/fingerprint.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { Network } from "../network/network.ts";
import type { Payloads } from "../network/network-types.ts";
import type { StreamNetwork } from "../network/streams.ts";
import type { BoardFault, ServicePart, ServiceWorld, WorkloadClients } from "../services/service.ts";
import type { ServiceEvent } from "../services/services.ts";
import type { Tcp } from "../services/tcp.ts";
import type { BoardLinks } from "./board-links.ts";
import type { BoardPorts, PortSettings } from "./board-ports.ts";
import type { SimBoard } from "./sim-board.ts";
import type { WorldSettings } from "./world-settings.ts";

/** The parts of the world that services use. The network is created after them. */
type Host = {
  readonly queue: EventQueue;
  readonly boards: readonly SimBoard[];
  readonly invariants: Invariants;
  readonly network: Pick<Network<Payloads>, "connects" | "sendGateway">;
  readonly links: BoardLinks | undefined;
  board(name: string): SimBoard;
};

/** Starts the services that a world's settings name, and passes the world's changes on to them. */
export class RunningServices {
  /** The parts of all services, in the order of the services. */
  readonly parts: ServicePart[] = [];
  /** The clients of the workload, if a service provides them. */
  readonly clients: WorkloadClients | undefined;
  readonly #ports: PortSettings[] = [];
  /** By board: the ports of its latest process. */
  readonly #opened = new Map<SimBoard, BoardPorts>();
  readonly #world: Host;
  /** `undefined` in a world without services. */
  readonly #tcp: Tcp | undefined;
  #streams = 0;

  /** @throws Error if the settings need a service that they do not pass in: the run would silently test something else. */
  constructor(world: Host, settings: WorldSettings, fingerprint: Fingerprint) {
    const { bench, workload, seed, laws, services = [] } = settings;
    this.#world = world;
    this.#tcp = services[0]?.tcp;
    const settingsByName = new Map<string, unknown>(Object.entries(settings.serviceSettings ?? {}));
    for (const service of services) {
      const { name } = service;
      const random = createRandom(seed).fork(name);
      const offered: ServiceWorld<ServiceEvent> = {
        bench,
        workload,
        boards: world.boards,
        queue: world.queue,
        random,
        report: (...broken) => world.invariants.report(...broken),
        emit: settings.onEvent,
        record: (event) => settings.record?.(event),
        connect: this.#connector(world, service, service.tcp.networkOf(world, settings.network, fingerprint, random)),
      };
      for (const part of service.start(offered, settingsByName.get(name), laws?.services?.[name] ?? service.rules)) {
        if (part !== undefined) this.parts.push(part);
        if (part?.gateway !== undefined) this.#ports.push({ service: name, gateway: part.gateway, random });
      }
      settingsByName.delete(name);
    }
    this.clients = this.parts.find(({ clients }) => clients !== undefined)?.clients;
    const [unknown] = settingsByName.keys();
    const missing = unknown ?? (this.clients === undefined ? workload.application?.kind : undefined);
    if (missing !== undefined)
      throw new Error(`None of this world's services runs "${missing}". Add it to \`services\`.`);
  }

  /** Creates the gateways of a board whose process starts; `null` if no service has one. */
  openPorts(board: SimBoard): BoardPorts | null {
    if (this.#tcp === undefined || this.#ports.length === 0) return null;
    const world = this.#world;
    const ports = new this.#tcp.BoardPorts(board, this.#ports, world, (protocol, message) => {
      if (world.links) world.links.outboxOf(board).sendToGateway(protocol, message);
      else world.network.sendGateway(board.index, world.board(message.to).index, protocol, message);
    });
    this.#opened.set(board, ports);
    return ports;
  }

  faulted(board: SimBoard, fault: BoardFault): void {
    for (const part of this.parts) part.faulted?.(board, fault);
  }

  /** The board that a fault's target such as `holder` means now; `null` if there is none. */
  boardOf(target: string): NodeName | null {
    return this.parts.map((part) => part.boardOf?.(target)).find(Boolean) ?? null;
  }

  #connector(world: Host, { name, tcp }: { name: string; tcp: Tcp }, network: StreamNetwork): ServiceWorld["connect"] {
    const portOf = (board: SimBoard) => this.#opened.get(board)?.portOf(name) ?? null;
    return (from, board, client) => {
      this.#streams += 1;
      return new tcp.Stream(this.#streams, { from, board: world.board(board) }, network, { client, portOf });
    };
  }
}

/** Runs the clients of a service's port on simulated streams, as the workload's clients. */

import type { Protocol, ProtocolSettings } from "../../device/gateway/gateway.ts";
import { controllerNode } from "../../hardware/model.ts";
import { SimClient, type SimClientSettings } from "../cluster/sim-client.ts";
import { boardOfClient, boardsFrom, type ClientPlace, type PortWorkload, type ServiceClient } from "./client.ts";
import type { ServicePart, ServiceWorld } from "./service.ts";

/** The workload of a world if its clients use this protocol's port; otherwise `undefined`. */
export function portWorkloadOf<Settings>(
  { workload }: ServiceWorld,
  { name }: Pick<Protocol, "name">,
): PortWorkload<Settings> | undefined {
  // Only the service with this protocol makes such a workload, and its settings.
  return workload.protocols?.[name] && (workload as PortWorkload<Settings>);
}

/** The settings of a port: the workload's replace the bench's, and those replace the defaults. */
export function portSettingsOf<Settings extends ProtocolSettings>(
  { bench, workload }: ServiceWorld,
  { name, defaults }: Protocol<Settings>,
): Settings {
  return { ...defaults, ...bench.protocols?.[name]?.settings, ...workload.protocols?.[name] };
}

/** The part that replaces the workload's clients. */
export function portClients<Event>(
  { bench, workload, connect, emit }: ServiceWorld<Event>,
  create: (place: ClientPlace<Event>) => ServiceClient,
): ServicePart {
  const nodeOf = (index: number) => (workload.besideBoards ? boardOfClient(bench, index) : controllerNode);
  const clients: ServiceClient[] = [];
  return {
    clients: {
      nodeOf,
      create(settings, index) {
        const { name, random, queue, record } = settings;
        const client = create({
          name,
          index,
          random: random.fork("port"),
          queue,
          boards: boardsFrom(bench, boardOfClient(bench, index)),
          prefix: "",
          open: (board, end) => connect(nodeOf(index), board, end),
          record: (event) => record({ ...event, atUs: queue.nowUs }),
          note: (event) => emit?.(event),
        });
        clients.push(client);
        return new PortClient(settings, client);
      },
    },
    healed() {
      for (const client of clients) client.hurry?.();
    },
  };
}

/** Takes the place of a simulated client, whose own connections stay idle. */
class PortClient extends SimClient {
  readonly #client: ServiceClient;

  constructor(settings: SimClientSettings, client: ServiceClient) {
    super(settings);
    this.#client = client;
  }

  override get answered(): number {
    return this.#client.answered;
  }

  override get isQuiet(): boolean {
    return this.#client.isQuiet;
  }

  override startWork(): void {
    this.#client.startWork();
  }

  override stopWork(): void {
    this.#client.stopWork();
  }
}

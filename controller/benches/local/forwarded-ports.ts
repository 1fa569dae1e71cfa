/** The boards' ports for the protocols of other systems on this machine's loopback, each behind the board's cables. */

import { type Bench, controllerNode, type NodeName } from "../../../hardware/bench.ts";
import type { BoardAddress } from "../../bench.ts";
import { type ServedProtocol, servedProtocols } from "../protocol-ports.ts";
import type { Cabling } from "./cabling.ts";
import { portsFrom, reservePort } from "./ports.ts";

/** How to choose the ports. */
export type ForwardedPortsSettings = {
  readonly bench: Bench;
  /** Whether cables can be cut. Without forwarders, all connections are direct. */
  readonly forwarders: boolean;
  /** Whether the controller's forwarders count up from each protocol's port, for people. Otherwise they are random. */
  readonly usualPorts?: boolean;
};

type Protocol = Pick<ServedProtocol, "name" | "port">;

/** The ports of all protocols that a bench enables. */
export type ForwardedPorts = {
  /** The port on which a board itself listens. */
  portOf(protocol: Protocol, board: NodeName): number;
  /** The addresses for a client on a board or on the controller. */
  addressesFor(protocol: Protocol, from: NodeName): Promise<readonly BoardAddress[]>;
  /** The addresses for a client on the controller, which are known from the start. */
  reachedAt(protocol: Protocol): readonly BoardAddress[];
};

/** Chooses the ports, and opens the controller's forwarders. Those of clients beside a board open when they are needed. */
export async function placePorts(settings: ForwardedPortsSettings, cabling: Cabling): Promise<ForwardedPorts> {
  const { bench, forwarders, usualPorts = false } = settings;
  const ports = new Map<string, number>();
  const addresses = new Map<string, Promise<readonly BoardAddress[]>>();
  const portOf = ({ name }: Protocol, board: NodeName): number => ports.get(`${name} ${board}`) ?? 0;

  async function forward(protocol: Protocol, from: NodeName): Promise<readonly BoardAddress[]> {
    const nextPort = portsFrom(usualPorts && from === controllerNode ? protocol.port : null);
    const reached: BoardAddress[] = [];
    for (const { name: board } of bench.boards) {
      const own = portOf(protocol, board);
      // A client reaches the board beside it without a cable.
      const port = forwarders && board !== from ? await cabling.addPath(from, board, own, await nextPort()) : own;
      reached.push({ board, host: "127.0.0.1", port });
    }
    return reached;
  }

  function addressesFor(protocol: Protocol, from: NodeName): Promise<readonly BoardAddress[]> {
    const key = `${protocol.name} ${from}`;
    const reached = addresses.get(key) ?? forward(protocol, from);
    addresses.set(key, reached);
    return reached;
  }

  const forController = new Map<string, readonly BoardAddress[]>();
  for (const protocol of servedProtocols(bench)) {
    for (const { name } of bench.boards) ports.set(`${protocol.name} ${name}`, await reservePort());
    forController.set(protocol.name, await addressesFor(protocol, controllerNode));
  }
  return { portOf, addressesFor, reachedAt: ({ name }) => forController.get(name) ?? [] };
}

/** The boards' ports for the protocols of other systems on this machine's loopback, each behind the board's cables. */

import type { Advertised, Listener } from "../../../device/board/configuration/enabled-ports.ts";
import { type Bench, controllerNode, type NodeName } from "../../../hardware/bench.ts";
import type { BoardAddress } from "../../base/bench.ts";
import { portsFrom, reservePort } from "../../base/ports.ts";
import { namesAddresses, type ServedProtocol, servedProtocols } from "../protocol-ports.ts";
import type { Cabling } from "./cabling.ts";

/** How to choose the ports. */
export type ForwardedPortsSettings = {
  readonly bench: Bench;
  /** Whether cables can be cut. Without forwarders, all connections are direct. */
  readonly forwarders: boolean;
  /** Whether the controller's forwarders count up from each protocol's port, for people. Otherwise they are random. */
  readonly usualPorts?: boolean;
  /** Whether clients can run beside boards, as by default. */
  readonly besideBoards?: boolean;
  /** The further listeners of a board, for clients behind forwarders of their own. */
  readonly listenersOf?: (protocol: Protocol["name"], board: NodeName) => readonly Listener[];
};

type Protocol = Pick<ServedProtocol, "name" | "port">;

/** The ports of all protocols that a bench enables. */
export type ForwardedPorts = {
  /** The port on which a board itself listens. */
  portOf(protocol: Protocol, board: NodeName): number;
  /** The addresses for a client on a board or on the controller. */
  addressesFor(protocol: Protocol, from: NodeName): Promise<readonly BoardAddress[]>;
  /** What a board must give its clients, so that each gets its own addresses. */
  advertisedBy(protocol: Protocol, board: NodeName): Advertised;
};

/**
 * Chooses the ports, and opens the forwarders. If a protocol names addresses, each board has a further listener for the
 * clients beside each board. Otherwise their forwarders open when they are needed.
 */
export async function placePorts(settings: ForwardedPortsSettings, cabling: Cabling): Promise<ForwardedPorts> {
  const { bench, forwarders, usualPorts = false, besideBoards = true, listenersOf } = settings;
  const boards = bench.boards.map(({ name }) => name);
  /** By protocol, board and the machine of the clients. */
  const ports = new Map<string, number>();
  const addresses = new Map<string, Promise<readonly BoardAddress[]>>();
  /** By protocol, for the machines that have listeners. */
  const advertised = new Map<string, ReadonlyMap<NodeName, readonly BoardAddress[]>>();
  const portOf = ({ name }: Protocol, board: NodeName, from: NodeName = controllerNode): number =>
    ports.get(`${name} ${board} ${from}`) ?? ports.get(`${name} ${board} ${controllerNode}`) ?? 0;

  async function forward(protocol: Protocol, from: NodeName): Promise<readonly BoardAddress[]> {
    const nextPort = portsFrom(usualPorts && from === controllerNode ? protocol.port : null);
    const reached: BoardAddress[] = [];
    for (const board of boards) {
      const own = portOf(protocol, board, from);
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

  function advertisedBy(protocol: Protocol, board: NodeName): Advertised {
    const [first, ...listeners] = Array.from(advertised.get(protocol.name) ?? [], ([from, reached]) => ({
      port: portOf(protocol, board, from),
      addresses: reached,
    }));
    return { addresses: first?.addresses, listeners: [...listeners, ...(listenersOf?.(protocol.name, board) ?? [])] };
  }

  for (const protocol of servedProtocols(bench)) {
    const byMachine = new Map<NodeName, readonly BoardAddress[]>();
    for (const from of [controllerNode, ...(forwarders && besideBoards && namesAddresses(protocol) ? boards : [])]) {
      for (const board of boards) ports.set(`${protocol.name} ${board} ${from}`, await reservePort());
      byMachine.set(from, await addressesFor(protocol, from));
    }
    advertised.set(protocol.name, byMachine);
  }
  return { portOf, addressesFor, advertisedBy };
}

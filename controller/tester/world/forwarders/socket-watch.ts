/** Watches the real sockets of a run's nodes, for traffic that passes no forwarder. It sees nothing except on Linux. */

import { isLoopback } from "../../../../device/broker/loopback.ts";
import type { NodeAddress } from "../../programs/addresses.ts";
import type { Bypass } from "../../programs/bypass.ts";
import { ownSource } from "../../programs/local-ports.ts";
import { addressText } from "../../programs/outside/server-address.ts";
import { socketInodesOf } from "../../programs/process/open-resources.ts";
import { type InternetSocket, internetSockets, namedSockets } from "../../programs/process/socket-table.ts";

type OwnSocket = InternetSocket & { readonly node: string };

const dnsPort = 53;
/** Linux chooses ports from this one on for sockets that ask for none. */
const ephemeralPortMin = 32_768;

/** What the looks during one run have shown. All collections only grow. */
export class SocketWatch {
  readonly #addresses: readonly NodeAddress[];
  /** The connections of this machine from before the run. */
  readonly #earlier: ReadonlySet<string>;
  /** Its other connections, also those that have ended and so have no owner. */
  readonly #connections = new Map<string, InternetSocket>();
  readonly #tcp = new Map<string, OwnSocket>();
  readonly #udp = new Map<string, OwnSocket>();
  /** The nodes that listen on a Unix socket. */
  readonly #named = new Set<string>();

  /** @param addresses Empty in virtual time, where no look is taken before the run. */
  constructor(addresses: readonly NodeAddress[]) {
    this.#addresses = addresses;
    this.#earlier = new Set(addresses.length === 0 ? [] : internetSockets("tcp").map(keyOf));
  }

  get hasSeenSockets(): boolean {
    return this.#tcp.size + this.#udp.size > 0;
  }

  /** Whether a node listens on a port that it was not given. */
  get hasFurtherPorts(): boolean {
    return this.#servedPorts().size > this.#addresses.length;
  }

  /** Looks at the processes of some nodes. */
  look(pidsByNode: readonly (readonly [node: string, pids: readonly number[]])[]): void {
    const owners = new Map(
      pidsByNode.flatMap(([node, pids]) => Array.from(socketInodesOf(pids), (inode) => [inode, node] as const)),
    );
    if (owners.size === 0 && this.#addresses.length === 0) return;
    const keepOwn = (sockets: readonly InternetSocket[], kept: Map<string, OwnSocket>): void => {
      for (const socket of sockets) {
        const node = owners.get(socket.inode);
        if (node !== undefined) kept.set(socket.inode, { ...socket, node });
      }
    };
    const tcp = internetSockets("tcp");
    keepOwn(tcp, this.#tcp);
    keepOwn(internetSockets("udp"), this.#udp);
    for (const socket of tcp)
      if (!socket.isListening && !this.#earlier.has(keyOf(socket))) this.#connections.set(keyOf(socket), socket);
    for (const node of namedSockets().flatMap(({ inode }) => owners.get(inode) ?? [])) this.#named.add(node);
  }

  /** The connections of nodes to servers that are neither nodes nor forwarders. */
  otherServers(forwarderPorts: readonly number[]): readonly OwnSocket[] {
    const served = this.#servedPorts();
    const isOfTest = ({ local, remote }: InternetSocket): boolean =>
      (isLoopback(remote.host) || remote.host === local.host) &&
      (served.has(remote.port) || forwarderPorts.includes(remote.port));
    return [...this.#tcp.values()].filter(
      (socket) => !served.has(socket.local.port) && socket.remote.port !== dnsPort && !isOfTest(socket),
    );
  }

  /**
   * The ways between nodes that pass no forwarder.
   *
   * @param isUdpRelayed Whether the nodes send their datagrams to the relays, and know no other addresses of their peers.
   */
  bypassesBetweenNodes(isUdpRelayed: boolean): readonly Bypass[] {
    const served = this.#servedPorts();
    const isOwnPort = (node: string, port: number) =>
      this.#addresses.some((own) => own.name === node && own.port === port);
    // A node may treat itself like its peers.
    const toItself = new Set(
      [...this.#tcp.values()].filter(({ node, remote }) => isOwnPort(node, remote.port)).map(keyOf),
    );
    const direct = [...this.#connections].flatMap(([key, { local, remote }]): readonly Bypass[] => {
      const [server, client] = served.has(local.port) ? [local, remote] : [remote, local];
      const node = served.get(server.port);
      if (node === undefined || client.host === ownSource || toItself.has(key)) return [];
      // Adrift's own source is not for IPv6, and neither is the address that a node can pass on.
      if (server.host === "::1" && isOwnPort(node, server.port)) return [];
      const isOwn = isOwnPort(node, server.port);
      return [isOwn ? { node, way: "direct connections", address: addressText(server) } : { node, way: "connections" }];
    });
    const unrelayed = [...this.#udp.values()].filter(
      ({ node, local: { port }, remote }) =>
        remote.port !== dnsPort && !(isUdpRelayed && (isOwnPort(node, port) || port >= ephemeralPortMin)),
    );
    const others = [...unrelayed.map(({ node }) => node), ...this.#named];
    return [...direct.slice(0, 1), ...others.map((node) => ({ node, way: "sockets" }) as const)];
  }

  /** The node of each port. */
  #servedPorts(): ReadonlyMap<number, string> {
    const listening = [...this.#tcp.values()].filter(({ isListening }) => isListening);
    return new Map([
      ...this.#addresses.map(({ port, name }) => [port, name] as const),
      ...listening.map(({ local, node }) => [local.port, node] as const),
    ]);
  }
}

/** The same for both ends of a connection. */
function keyOf({ local, remote }: InternetSocket): string {
  return [addressText(local), addressText(remote)].sort().join(" ");
}

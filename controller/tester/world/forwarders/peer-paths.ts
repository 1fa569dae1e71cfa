/** The forwarders behind the addresses in `ADRIFT_PEERS`, one for each ordered pair of nodes. */

import { accepts } from "../../../base/ports.ts";
import type { Forwarder } from "../../../bench/local/forwarder.ts";
import type { EndName } from "../../../bench/local/link.ts";
import type { NodeAddress } from "../../programs/addresses.ts";
import { ownSource } from "../../programs/local-ports.ts";
import { internetSockets } from "../../programs/process/socket-table.ts";
import { DatagramRelay, type RelayEnd } from "./datagram-relay.ts";
import type { Forwarders } from "./forwarders.ts";

/** Reading the table of sockets takes tens of milliseconds. */
const pollEveryMs = { byConnecting: 10, byTable: 200 } as const;
/** An address of this machine in a message. A proxy passes on the `Host` of its client, which means nothing to the receiver. */
const mentionedAddress = /(?<!host: )(?:127\.0\.0\.1|localhost)(?::|%3A)(\d{5})/gi;

/** The paths of one run. A node's forwarders refuse connections until it listens, as its own port does. */
export class PeerPaths {
  /** The first node that has sent a peer the address of a node. Such an address means something else to the receiver. */
  advertiser: string | null = null;
  /** Whether any node has sent another one bytes on a connection, or in a datagram. */
  readonly carried = { tcp: false, udp: false };
  readonly #addresses: readonly NodeAddress[];
  readonly #ports: ReadonlySet<number>;
  /** By the node to which they lead. */
  readonly #toNode = new Map<string, Forwarder[]>();
  readonly #relays: DatagramRelay[] = [];
  /** The nodes that have started, and have been seen neither listening nor ready. */
  readonly #starting = new Set<string>();
  /** Another program than an HTTP server might take a probe's connection for that of a peer. Only Linux has a table instead. */
  readonly #polling: keyof typeof pollEveryMs;
  #polls: NodeJS.Timeout | undefined;

  /** @param addresses Only those with forwarders get paths. */
  constructor(addresses: readonly NodeAddress[], isHttp: boolean) {
    this.#polling = isHttp || process.platform !== "linux" ? "byConnecting" : "byTable";
    this.#addresses = addresses.filter(({ forwarders }) => forwarders !== undefined);
    this.#ports = new Set(addresses.flatMap(({ port, forwarders = {} }) => [port, ...Object.values(forwarders)]));
  }

  async open(forwarders: Forwarders): Promise<void> {
    for (const [place, one] of this.#addresses.entries()) {
      for (const other of this.#addresses.slice(0, place)) {
        const ends = [endOf(one, other), endOf(other, one)] as const;
        await this.#openTcp(ends[0], ends[1], forwarders);
        await this.#openTcp(ends[1], ends[0], forwarders);
        const relay = new DatagramRelay((from, to, bytes) => {
          this.#noteBytes("udp", from.name, bytes, from.peerPort);
          return forwarders.fateOfDatagram(from.name, to.name);
        });
        this.#relays.push(relay);
        await relay.open(...ends);
      }
    }
    if (this.#addresses.length > 0) this.#polls = setInterval(() => void this.#poll(), pollEveryMs[this.#polling]);
  }

  /** A node may wait for its peers before it is ready, so their ports are polled until then. */
  setState(node: string, state: "starting" | "serving" | "down"): void {
    if (state === "starting") this.#starting.add(node);
    else this.#starting.delete(node);
    for (const forwarder of this.#toNode.get(node) ?? []) forwarder.setServed(state === "serving");
  }

  /** The forwarders for TCP are closed with all others. */
  async close(): Promise<void> {
    clearInterval(this.#polls);
    await Promise.all(this.#relays.map((relay) => relay.close()));
  }

  async #openTcp(from: RelayEnd, to: RelayEnd, forwarders: Forwarders): Promise<void> {
    const tap = (end: EndName, bytes: Buffer) =>
      this.#noteBytes("tcp", end === "near" ? from.name : to.name, bytes, from.peerPort);
    const forwarder = await forwarders.open(from.peerPort, {
      upstream: () => ({ host: "127.0.0.1", port: to.port, localAddress: ownSource, tap }),
      directions: (faults) => ({
        toServer: faults.reaches(from.name, to.name),
        toClient: faults.reaches(to.name, from.name),
      }),
    });
    forwarder.setServed(false);
    this.#toNode.set(to.name, [...(this.#toNode.get(to.name) ?? []), forwarder]);
  }

  /** @param pathPort The port through which they came. A reply may name it, as in a redirect. */
  #noteBytes(protocol: "tcp" | "udp", sender: string, bytes: Buffer, pathPort: number): void {
    this.carried[protocol] = true;
    if (this.advertiser !== null) return;
    const mentioned = Array.from(bytes.toString("latin1").matchAll(mentionedAddress), ([, port]) => Number(port));
    if (mentioned.some((port) => port !== pathPort && this.#ports.has(port))) this.advertiser = sender;
  }

  async #poll(): Promise<void> {
    const starting = this.#addresses.filter(({ name }) => this.#starting.has(name));
    if (starting.length === 0) return;
    const table = this.#polling === "byTable" ? internetSockets("tcp") : null;
    for (const { name, host, port } of starting) {
      const listens =
        table?.some(({ local, isListening }) => isListening && local.port === port) ??
        (await accepts(port, host, ownSource));
      if (listens && this.#starting.has(name)) this.setState(name, "serving");
    }
  }
}

function endOf({ name, port }: NodeAddress, peer: NodeAddress): RelayEnd {
  return { name, port, peerPort: peer.forwarders?.[name] ?? peer.port };
}

/** The addresses of servers that share this machine's loopback, in real time. */

import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { accepts, reserveServerPort } from "../../base/ports.ts";
import type { NodeAddress } from "./addresses.ts";

/** A server that listens on `localhost` may get either of these. */
export const loopbackHosts = ["127.0.0.1", "::1"] as const;

/**
 * Where Adrift's own connections to a node come from, so that those of other nodes stand out even after their end. Only Linux has
 * this address, and shows connections.
 */
export const ownSource = process.platform === "linux" ? "127.0.0.2" : undefined;

/** The IP addresses of this machine. */
export function ownAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
}

/** A free port for each node. No outgoing connection can take it while the node is down. */
export function localAddresses(nodes: readonly string[]): Promise<readonly NodeAddress[]> {
  return Promise.all(nodes.map(async (name) => ({ name, host: "127.0.0.1", port: await reserveServerPort() })));
}

/** Adds a port for each ordered pair of nodes. Every node's list of addresses has the same order, since programs elect by that. */
export async function forwardedAddresses(nodes: readonly string[]): Promise<readonly NodeAddress[]> {
  const ports = await Promise.all(Array.from({ length: nodes.length ** 2 }, reserveServerPort));
  ports.sort((one, other) => one - other);
  return nodes.map((name, row) => {
    const portFor = (column: number): number => ports[row * nodes.length + column] ?? 0;
    const forwarders = nodes.flatMap((peer, column) => (peer === name ? [] : [[peer, portFor(column)] as const]));
    return { name, host: "127.0.0.1", port: portFor(row), forwarders: Object.fromEntries(forwarders) };
  });
}

/** Whether a server on this machine accepts connections at this port. */
export async function isListening(port: number): Promise<boolean> {
  return (await listeningHost(port, loopbackHosts)) !== null;
}

/** The first of these hosts that accepts connections at this port; `null` if none does. `source` is for IPv4. */
export async function listeningHost(port: number, hosts: readonly string[], source?: string): Promise<string | null> {
  for (const host of hosts) if (await accepts(port, host, isIPv4(host) ? source : undefined)) return host;
  return null;
}

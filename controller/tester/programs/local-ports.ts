/** The addresses of servers that share this machine's loopback, in real time. */

import { accepts, reserveServerPort } from "../../base/ports.ts";
import type { NodeAddress } from "./addresses.ts";

/** A server that listens on `localhost` may get either of these. */
export const loopbackHosts = ["127.0.0.1", "::1"] as const;

/** A free port for each node. No outgoing connection can take it while the node is down. */
export function localAddresses(nodes: readonly string[]): Promise<readonly NodeAddress[]> {
  return Promise.all(nodes.map(async (name) => ({ name, host: "127.0.0.1", port: await reserveServerPort() })));
}

/** Whether a server on this machine accepts connections at this port. */
export async function isListening(port: number): Promise<boolean> {
  return (await listeningHost(port, loopbackHosts)) !== null;
}

/** The first of these hosts that accepts connections at this port; `null` if none does. */
export async function listeningHost(port: number, hosts: readonly string[]): Promise<string | null> {
  for (const host of hosts) if (await accepts(port, host)) return host;
  return null;
}

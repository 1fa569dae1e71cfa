/** Where the nodes are in each kind of network. */

import { type NodeAddress, namedAddresses } from "../../programs/addresses.ts";
import type { NetworkSetup } from "../protocol.ts";

/** The IP address of each node, by its name. */
export function ipAddressesIn({ nodes }: NetworkSetup): { readonly [node: string]: string } {
  return Object.fromEntries(nodes.map((node) => [node.name, "host" in node ? node.host : node.address]));
}

/** The host and the port of each node's HTTP server. */
export function serverAddressesIn(network: NetworkSetup): readonly NodeAddress[] {
  return network.kind === "loopback" ? network.nodes : namedAddresses(network.nodes.map(({ name }) => name));
}

/** Where the nodes of a run listen, and the environment variables from which they learn that. */

/** The port of each node that has an address of its own. */
export const serverPort = 8080;

/** A node's name, and the host and port at which the other nodes reach it. */
export type NodeAddress = {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** Set if each other node reaches it through a forwarder of its own: the port of that, by the other node's name. */
  readonly forwarders?: Readonly<Record<string, number>>;
  /** Set if it has no forwarders, but connections from other nodes must stand out from those of clients. */
  readonly isWatched?: true;
};

/** The addresses in a network in which each node's name is its host name. */
export function namedAddresses(nodes: readonly string[]): readonly NodeAddress[] {
  return nodes.map((name) => ({ name, host: name, port: serverPort }));
}

/** The variables of one node, except for `PORT`. */
export function addressVariables(node: string, addresses: readonly NodeAddress[]): Readonly<Record<string, string>> {
  const listOf = (some: readonly NodeAddress[]) =>
    some.map(({ host, port, forwarders }) => `${host}:${forwarders?.[node] ?? port}`).join();
  return {
    ADRIFT_NODE: node,
    ADRIFT_NODES: addresses.map(({ name }) => name).join(),
    ADRIFT_ADDRESS: listOf(addresses.filter(({ name }) => name === node)),
    ADRIFT_PEERS: listOf(addresses.filter(({ name }) => name !== node)),
  };
}

/** The variables of an HTTP server. Other programs keep the user's own `PORT`. */
export function serverVariables(node: string, addresses: readonly NodeAddress[]): Readonly<Record<string, string>> {
  return { ...addressVariables(node, addresses), PORT: String(addresses.find(({ name }) => name === node)?.port) };
}

/** The variables with which a Node.js program in virtual time gets the simulated network. */
export function simulatedVariables(
  node: string,
  addresses: readonly NodeAddress[],
  isServer: boolean,
): Readonly<Record<string, string>> {
  const variables = (isServer ? serverVariables : addressVariables)(node, addresses);
  return { ...variables, ADRIFT_NETWORK: isServer ? "server" : "node" };
}

/** The IP address of the node at this position, in the simulated network. The preload numbers the nodes in the same way. */
export function simulatedAddress(index: number): string {
  return `10.80.0.${index + 1}`;
}

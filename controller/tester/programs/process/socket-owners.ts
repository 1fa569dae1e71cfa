/** Finds the node that has opened a TCP connection of this machine. Only on Linux. */

import { processesWith } from "./daemons.ts";
import { familyOf } from "./meter.ts";
import { socketInodesOf } from "./open-resources.ts";
import { type InternetSocket, internetSockets } from "./socket-table.ts";

/** `unknown` on other systems, and if the socket is already closed. */
export type SocketOwner = { readonly kind: "node"; readonly node: string } | { readonly kind: "other" | "unknown" };

/** The nodes of one run. */
export class SocketOwners {
  readonly #marks: ReadonlyMap<string, string>;
  /** The processes of each node at the last search. A search reads the environments of all processes, so it must be rare. */
  #processes = new Map<string, readonly number[]>();
  /** The inodes of the sockets that no node had at a search. */
  readonly #others = new Set<string>();

  /** @param marks For each node, a `NAME=value` that only its environment has. */
  constructor(marks: ReadonlyMap<string, string>) {
    this.#marks = marks;
  }

  /** The owner of the client's end of a connection. */
  ownerOf(clientPort: number, serverPort: number): SocketOwner {
    const find = () => clientsOf(serverPort).find(({ local }) => local.port === clientPort)?.inode;
    const inode = find();
    const node = inode === undefined ? null : this.#nodeWith(inode);
    if (node !== null) return { kind: "node", node };
    // A node may have closed it during the search.
    return { kind: inode !== undefined && find() === inode ? "other" : "unknown" };
  }

  /** A node that has a connection to this port now; `null` if none has. */
  nodeConnectedTo(serverPort: number): string | null {
    const nodes = clientsOf(serverPort).map(({ inode }) => this.#nodeWith(inode));
    return nodes.find((node) => node !== null) ?? null;
  }

  #nodeWith(inode: string): string | null {
    if (this.#others.has(inode)) return null;
    const find = () => [...this.#processes].find(([, pids]) => socketInodesOf(pids).has(inode))?.[0];
    const known = find();
    if (known !== undefined) return known;
    // A process may have overwritten its environment with a title.
    this.#processes = new Map(Array.from(this.#marks, ([node, mark]) => [node, processesWith(mark).flatMap(familyOf)]));
    const node = find() ?? null;
    if (node === null) this.#others.add(inode);
    return node;
  }
}

/** A socket that its process has closed stays in the table for a while, with the inode 0. */
function clientsOf(serverPort: number): readonly InternetSocket[] {
  return internetSockets("tcp").filter(({ remote, inode }) => remote.port === serverPort && inode !== "0");
}

/**
 * The network of a node that may use its board's cables: a namespace whose only interface is a VXLAN tunnel to the other nodes.
 * The tunnel's packets leave through the board's own interfaces, so every cut affects them.
 */

import { holdNamespace, runSystemCommand } from "../../../bench/disks/mount-space.ts";
import type { Tunnels } from "../protocol.ts";

/** Where the kernel receives VXLAN. */
export const tunnelPort = 4_789;

/** No node has this address, so the tunnel drops frames for it without an error, as a cut cable does. */
const nowhere = "02:00:00:00:00:00";

/** The namespace outlasts crashes of the node. Only this process refers to it, so the kernel removes it when that ends. */
export class Overlay {
  /** The namespace, for `nsenter`. */
  readonly path: string;
  readonly #others: Tunnels["nodes"];
  #isClosed = false;

  /** @throws {Error} with the output of the command that failed */
  constructor(board: string, { id, nodes }: Tunnels, hasRelay: boolean) {
    this.path = `/proc/${process.pid}/fd/${holdNamespace("net", "ns/net")[0]}`;
    this.#others = nodes.filter(({ name }) => name !== board);
    const own = nodes.find(({ name }) => name === board)?.address ?? "";
    // A relay needs packets as they are on a cable, not the large ones that the kernel splits later.
    const whole = hasRelay ? " gso_max_segs 1" : "";
    // The tunnel's socket stays in the namespace from which it is created. Its headers take 50 bytes.
    const tunnel = `link add adrift-node netns ${this.path} address ${macOf(own)} mtu 1450${whole} type vxlan id ${id} dstport ${tunnelPort} nolearning`;
    runSystemCommand(["ip", "-batch", "-"], [tunnel]);
    // Linux 6.12 refuses to create it under the name of an interface of the board, even in another namespace.
    this.#inside("ip", [
      "link set adrift-node name eth0",
      "link set lo up",
      `address add ${own}/24 dev eth0`,
      "link set eth0 up",
    ]);
    this.sendToPort(tunnelPort);
    this.dropPacketsTo([]);
  }

  /** Sets the port of the other boards to which the tunnel sends. */
  sendToPort(port: number): void {
    const lines = this.#others.map(({ address, boardAddress }) => {
      return `fdb replace ${macOf(address)} dev eth0 dst ${boardAddress} port ${port}`;
    });
    this.#inside("bridge", lines);
  }

  /** Replaces the set of nodes to which all packets are lost. */
  dropPacketsTo(dropped: readonly string[]): void {
    const lines = this.#others.map(({ name, address }) => {
      return `neighbour replace ${address} lladdr ${dropped.includes(name) ? nowhere : macOf(address)} dev eth0`;
    });
    this.#inside("ip", lines);
  }

  /** Frees the tunnel's id for a successor. The kernel may take seconds to remove a namespace by itself. */
  close(): void {
    this.#inside("ip", ["link delete eth0"]);
    this.#isClosed = true;
  }

  #inside(program: "ip" | "bridge", lines: readonly string[]): void {
    if (!this.#isClosed) runSystemCommand(["nsenter", `--net=${this.path}`, program, "-batch", "-"], lines);
  }
}

function macOf(address: string): string {
  return `02:00:00:00:00:${Number(address.split(".")[3]).toString(16).padStart(2, "0")}`;
}

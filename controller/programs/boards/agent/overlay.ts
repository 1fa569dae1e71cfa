/**
 * The network of a node that may use its board's cables: a namespace whose only interface is a VXLAN tunnel to the other nodes.
 * The tunnel's packets leave through the board's own interfaces, so every cut affects them.
 */

import { spawnSync } from "node:child_process";
import { openSync } from "node:fs";
import type { NetworkSetup } from "../protocol.ts";

/** No node has this address, so the tunnel drops frames for it without an error, as a cut cable does. */
const nowhere = "02:00:00:00:00:00";

/** The namespace outlasts crashes of the node. Only this process refers to it, so the kernel removes it when that ends. */
export class Overlay {
  /** The namespace, for `nsenter`. */
  readonly path: string;
  readonly #others: NetworkSetup["nodes"];

  /** @throws {Error} with the output of the command that failed */
  constructor(board: string, { id, nodes }: NetworkSetup) {
    const holder = Number(run(["unshare", "--net", "sh", "-c", "sleep 60 >/dev/null 2>&1 & echo $!"]));
    this.path = `/proc/${process.pid}/fd/${openSync(`/proc/${holder}/ns/net`, "r")}`;
    process.kill(holder);
    this.#others = nodes.filter(({ name }) => name !== board);
    const own = nodes.find(({ name }) => name === board)?.address ?? "";
    // The tunnel's socket stays in the namespace from which it is created. Its headers take 50 bytes.
    const tunnel = `link add eth0 netns ${this.path} address ${macOf(own)} mtu 1450 type vxlan id ${id} dstport 4789 nolearning`;
    run(["ip", "-batch", "-"], [tunnel]);
    this.#inside("ip", ["link set lo up", `address add ${own}/24 dev eth0`, "link set eth0 up"]);
    this.#inside(
      "bridge",
      this.#others.map(({ address, boardAddress }) => `fdb add ${macOf(address)} dev eth0 dst ${boardAddress}`),
    );
    this.dropPacketsTo([]);
  }

  /** Replaces the set of nodes to which all packets are lost. */
  dropPacketsTo(dropped: readonly string[]): void {
    const lines = this.#others.map(({ name, address }) => {
      return `neighbour replace ${address} lladdr ${dropped.includes(name) ? nowhere : macOf(address)} dev eth0`;
    });
    this.#inside("ip", lines);
  }

  #inside(program: "ip" | "bridge", lines: readonly string[]): void {
    run(["nsenter", `--net=${this.path}`, program, "-batch", "-"], lines);
  }
}

function macOf(address: string): string {
  return `02:00:00:00:00:${Number(address.split(".")[3]).toString(16).padStart(2, "0")}`;
}

function run([program = "", ...args]: readonly string[], lines: readonly string[] = []): string {
  const env = { PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` };
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    input: lines.join("\n"),
    env,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(error?.message ?? stderr.trim().split("\n")[0]);
  return stdout;
}

/**
 * Lets clients in this process use the cables of a board: a relay in the board's namespace connects them to brokers and boards.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { fileURLToPath } from "node:url";
import type { Listener } from "../../../device/board/configuration/enabled-ports.ts";
import { type Board, controllerNode, type NodeName } from "../../../hardware/bench.ts";
import type { BoardAddress } from "../../base/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { listen } from "../../base/ports.ts";
import type { BrokerAddress } from "../cluster/access.ts";
import { addressOf, type NetworkPlan } from "./plan-network.ts";

const program = fileURLToPath(new URL("./relay-entry.mjs", import.meta.url));

/** The settings of all relays. */
export type RelaysSettings = {
  readonly brokers: readonly BrokerAddress[];
  readonly plan: NetworkPlan;
  readonly cleanup: CleanupProcess;
  readonly namespaceOf: (board: NodeName) => string;
};

/** Starts a relay for each board that needs one. */
export class Relays {
  readonly #settings: RelaysSettings;
  readonly #children = new Map<NodeName, ChildProcess>();
  /** The port on the controller's loopback, by board and destination. */
  readonly #ports = new Map<string, Promise<number>>();
  /** Ports open one after the other, since a relay's confirmation does not name its port. */
  #opening: Promise<unknown> = Promise.resolve();

  constructor(settings: RelaysSettings) {
    this.#settings = settings;
  }

  /** The brokers' addresses for clients beside a board. */
  brokersFor(board: NodeName): Promise<readonly BrokerAddress[]> {
    const addresses = this.#settings.brokers.map(async ({ name, url }) => {
      const { protocol, hostname, port } = new URL(url);
      return { name, url: `${protocol}//127.0.0.1:${await this.#portTo(board, hostname, Number(port))}` };
    });
    return Promise.all(addresses);
  }

  /**
   * The addresses of a port of these boards, for clients beside a board. The controller needs no relay. A relay listens
   * at the `addresses` that the boards give to these clients, if there are any.
   */
  addressesFor(
    boards: readonly Board[],
    { port, addresses: advertised = [] }: Pick<Listener, "port"> & Partial<Listener>,
    from: NodeName,
  ): Promise<readonly BoardAddress[]> {
    const addresses = boards.map(async ({ name: board }) => {
      const host = addressOf(this.#settings.plan, board, from);
      if (from === controllerNode) return { board, host, port };
      const own = advertised.find((each) => each.board === board)?.port;
      return { board, host: "127.0.0.1", port: await this.#portTo(from, host, port, own) };
    });
    return Promise.all(addresses);
  }

  /** Ends all relays, and with them the connections of their clients. */
  close(): void {
    for (const child of this.#children.values()) child.kill("SIGKILL");
  }

  #portTo(from: NodeName, host: string, port: number, ownPort = 0): Promise<number> {
    const key = `${from} ${host}:${port}`;
    const known = this.#ports.get(key);
    if (known !== undefined) return known;
    const child = this.#children.get(from) ?? this.#start(from);
    const opened = this.#opening.then(() => openPort(child, host, port, ownPort));
    this.#ports.set(key, opened);
    this.#opening = opened;
    return opened;
  }

  #start(board: NodeName): ChildProcess {
    const { cleanup, namespaceOf } = this.#settings;
    const child = spawn("ip", ["netns", "exec", namespaceOf(board), process.execPath, program], {
      detached: true,
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    this.#children.set(board, child);
    cleanup.watchChild(child);
    return child;
  }
}

/** Opens a port on this process's loopback, whose connections the relay accepts and forwards. */
async function openPort(relay: ChildProcess, host: string, port: number, ownPort: number): Promise<number> {
  const server = createServer();
  const own = await listen(server, ownPort);
  const isListening = once(relay, "message");
  // This process must not accept connections itself.
  relay.send({ host, port }, server, () => server.close());
  await isListening;
  return own;
}

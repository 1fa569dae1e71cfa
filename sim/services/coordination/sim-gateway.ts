/** The gateway of a simulated board during one boot: connects it with the replica, the clock and the streams. */

import { type GatewayLimits, type GatewayRules, ZooKeeperGateway } from "../../../device/gateway/zookeeper/index.ts";
import type { Applied } from "../../../device/machine/host.ts";
import { Tree } from "../../../device/machine/tree/index.ts";
import type { Random } from "../../../device/random.ts";
import type { Reply } from "../../../device/transport/protocol.ts";
import type { BoardGateway, SimBoard } from "../../cluster/sim-board.ts";
import type { EventQueue } from "../../kernel/queue.ts";
import type { Port, Stream } from "../../network/streams.ts";
import { treeOf } from "./tree-recorder.ts";

/** Settings of the gateways of all boards. */
export type SimGatewaySettings = {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly limits: Partial<GatewayLimits>;
  readonly rules: GatewayRules;
};

/** One gateway. */
export class SimGateway implements BoardGateway, Port {
  readonly #board: SimBoard;
  readonly #queue: EventQueue;
  readonly #gateway: ZooKeeperGateway;
  readonly #streams = new Map<number, Stream>();
  readonly #emptyTree = new Tree();

  constructor(board: SimBoard, { queue, random, limits, rules }: SimGatewaySettings) {
    const passwords = random.fork("passwords");
    this.#board = board;
    this.#queue = queue;
    this.#gateway = new ZooKeeperGateway({
      name: `${board.name}.zookeeper.${board.boots}`,
      tree: () => this.tree,
      random,
      createPassword: () => passwords.between(0, Number.MAX_SAFE_INTEGER).toString(16).padStart(32, "0"),
      standing: () => (board.status?.role === "leader" ? "leader" : "follower"),
      limits,
      rules,
    });
  }

  /** The tree of this board. */
  get tree(): Tree {
    return treeOf(this.#board.replica?.machines) ?? this.#emptyTree;
  }

  nextWakeUs(): number {
    return this.#gateway.nextWakeUs();
  }

  settle(): void {
    const nowUs = this.#nowUs;
    if (nowUs >= this.#gateway.nextWakeUs()) this.#gateway.wake(nowUs);
    // A leader may answer at once, and the answer may have further effects.
    for (let hasRequests = true; hasRequests; ) {
      const { send, close, requests } = this.#gateway.drain(nowUs);
      for (const { connection, bytes } of send) this.#streams.get(connection)?.reply(bytes);
      for (const connection of close) this.#close(connection);
      hasRequests = requests.length > 0;
      const { replica } = this.#board;
      replica?.batch(() => {
        for (const request of requests) replica.forward(request);
      });
    }
  }

  // Called by the replica

  applied(index: number, applied: Applied): void {
    this.#gateway.applied(index, applied);
  }

  restored(): void {
    this.#gateway.restored();
  }

  reply(reply: Reply): void {
    this.#gateway.reply(reply, this.#nowUs);
  }

  leaderChanged(): void {
    this.#gateway.leaderChanged(this.#nowUs);
  }

  // Called by the streams

  connected(stream: Stream): void {
    this.#streams.set(stream.id, stream);
    this.#gateway.connected(stream.id, { address: "10.0.0.1", port: stream.id }, this.#nowUs);
  }

  received(stream: Stream, bytes: Uint8Array): void {
    this.#gateway.receive(stream.id, bytes, this.#nowUs);
  }

  disconnected(stream: Stream): void {
    this.#streams.delete(stream.id);
    this.#gateway.disconnected(stream.id);
  }

  /** The process has ended: its kernel closes all connections, unless the machine has no power. */
  ended(hasPower: boolean): void {
    for (const stream of this.#streams.values()) {
      if (hasPower) stream.reply(null);
      else stream.forget();
    }
  }

  get #nowUs(): number {
    return this.#board.clock.monotonicUs(this.#queue.nowUs);
  }

  #close(connection: number): void {
    this.#streams.get(connection)?.reply(null);
    this.#streams.delete(connection);
  }
}

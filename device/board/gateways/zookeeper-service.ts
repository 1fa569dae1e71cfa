/** ZooKeeper's clients on a board: connects the gateway with its port, the replica and the clock. */

import { randomBytes } from "node:crypto";
import { type Standing, ZooKeeperGateway } from "../../gateway/zookeeper/index.ts";
import { Tree } from "../../machine/tree/index.ts";
import type { Keys } from "../../mqtt/keys.ts";
import { createRandom } from "../../random.ts";
import type { Observer } from "../../replica/host.ts";
import type { Replica } from "../../replica/replica.ts";
import type { Reply } from "../../transport/protocol.ts";
import { createFigures } from "./zookeeper-figures.ts";
import { ZooKeeperPort } from "./zookeeper-port.ts";

/** Settings of the service. */
export type ZooKeeperServiceSettings = {
  readonly board: string;
  readonly linearizableReads: boolean;
  readonly keys: Keys | null;
  /** The folder of the log and the snapshots. */
  readonly logFolder: string;
  /** Microseconds on the board's monotonic clock. */
  readonly nowUs: () => number;
  /** The board's replica; `null` until it is created. */
  readonly replica: () => Replica | null;
  /** Called when clients have sent something. Must call `serve` soon. */
  readonly onInput: () => void;
  /** Called when a client has exceeded the quota of a node, at most every ten seconds. */
  readonly onExceeded: (path: string) => void;
  /** Called when the gateway has something to do because time has passed. Must call `settle` soon. */
  readonly onWake: () => void;
};

const warnEveryUs = 10_000_000;

/** The time for reads that have waited, after each input of the board. Heartbeats must not wait for many slow reads. */
const readsMsMax = 4;

/** The service of one board. */
export class ZooKeeperService implements Pick<Observer, "applied" | "restored"> {
  readonly #settings: ZooKeeperServiceSettings;
  readonly #gateway: ZooKeeperGateway;
  readonly #port: ZooKeeperPort;
  /** The state of a board whose disk is still being read. */
  readonly #emptyTree = new Tree();
  #warnedAtUs = Number.NEGATIVE_INFINITY;
  /** Reads wait from this time on, until the next `serve` or `settle`. */
  #readsUntilMs = 0;
  #timer: NodeJS.Timeout | null = null;
  #timerAtUs = Number.POSITIVE_INFINITY;

  constructor(settings: ZooKeeperServiceSettings) {
    const { board, linearizableReads, keys, nowUs, onInput } = settings;
    this.#settings = settings;
    this.#gateway = new ZooKeeperGateway({
      name: `${board}.zookeeper.${randomBytes(6).toString("hex")}`,
      tree: () => this.#tree,
      linearizableReads,
      random: createRandom(randomBytes(16).toString("hex")),
      createPassword: () => randomBytes(16).toString("hex"),
      standing: () => this.#standing,
      isCongested: (connection, furtherBytes) => this.#port.isCongested(connection, furtherBytes),
      hasTime: () => performance.now() < this.#readsUntilMs,
      figures: createFigures(settings),
    });
    this.#port = new ZooKeeperPort({ gateway: this.#gateway, nowUs, keys, onInput });
  }

  /** Opens the port and returns it. Rejects if it cannot be used. */
  listen(host: string, port: number): Promise<number> {
    return this.#port.listen(host, port);
  }

  /** Handles what clients have sent, until `untilMs`. Returns whether all was handled. */
  serve(untilMs: number): boolean {
    this.#readsUntilMs = untilMs;
    return this.#port.serve(untilMs);
  }

  applied(entry: Parameters<Observer["applied"]>[0], applied: Parameters<Observer["applied"]>[1]): void {
    if (applied === null) return;
    this.#gateway.applied(entry.index, applied);
    this.#warnOfQuotas(entry.index);
  }

  restored(): void {
    this.#gateway.restored();
  }

  reply(reply: Reply): void {
    this.#gateway.reply(reply, this.#settings.nowUs());
  }

  leaderChanged(): void {
    this.#gateway.leaderChanged(this.#settings.nowUs());
  }

  /** Sends all output of the gateway. Call after each input of the board. */
  settle(): void {
    const { nowUs, replica } = this.#settings;
    const running = replica();
    if (running === null) return;
    if (nowUs() >= this.#gateway.nextWakeUs()) this.#gateway.wake(nowUs());
    this.#readsUntilMs = performance.now() + readsMsMax;
    // A leader may answer at once, and the answer may have further effects.
    for (let hasRequests = true; hasRequests; ) {
      const effects = this.#gateway.drain(nowUs());
      this.#port.execute(effects);
      hasRequests = effects.requests.length > 0;
      if (!hasRequests) continue;
      running.batch(() => {
        for (const request of effects.requests) running.forward(request);
      });
    }
    this.#arm();
  }

  async close(): Promise<void> {
    if (this.#timer !== null) clearTimeout(this.#timer);
    await this.#port.close();
  }

  #warnOfQuotas(index: number): void {
    const { latest } = this.#tree;
    const nowUs = this.#settings.nowUs();
    if (latest.index !== index || nowUs - this.#warnedAtUs < warnEveryUs) return;
    for (const { operations } of latest.steps) {
      const exceeded = operations.find((operation) => operation.exceeded !== null)?.exceeded ?? null;
      if (exceeded === null) continue;
      this.#warnedAtUs = nowUs;
      this.#settings.onExceeded(exceeded);
      return;
    }
  }

  get #tree(): Tree {
    const tree = this.#settings.replica()?.machines?.machines.get("tree");
    return tree instanceof Tree ? tree : this.#emptyTree;
  }

  get #standing(): Standing {
    const status = this.#settings.replica()?.status;
    if (status?.leader === null || status === undefined) return "none";
    return status.role === "leader" ? "leader" : "follower";
  }

  /** Schedules the next wake-up, unless an earlier one is scheduled: each request moves the deadline. */
  #arm(): void {
    const nextUs = this.#gateway.nextWakeUs();
    if (nextUs >= this.#timerAtUs) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timerAtUs = nextUs;
    const inMs = Math.ceil((nextUs - this.#settings.nowUs()) / 1_000);
    this.#timer = setTimeout(
      () => {
        this.#timerAtUs = Number.POSITIVE_INFINITY;
        this.#settings.onWake();
      },
      Math.max(0, inMs),
    );
  }
}

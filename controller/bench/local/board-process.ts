/** A board as a process of this machine, with faults that it simulates on order. */

import type { Order } from "../../../device/board/orders.ts";
import type { OnLack } from "../../../device/gateway/gateway.ts";
import type { JsonObject } from "../../../device/json.ts";
import type { DiskCondition } from "../../base/bench-action.ts";
import { inTime } from "../../base/in-time.ts";
import { type ProcessSettings, SupervisedProcess } from "./supervised-process.ts";

/** The time limit for the reply to an order: a paused board does not answer. */
const orderTimeoutMs = 2_000;

/** The settings of a board's process. */
export type BoardSettings = Omit<ProcessSettings, "channel"> & {
  readonly name: string;
  /** The path of its `board.yaml`. */
  readonly configuration: string;
  /** See `GatewayHost.onLack`. */
  readonly onLack?: OnLack | undefined;
};

/** Controls the process of one board. */
export class BoardProcess extends SupervisedProcess {
  readonly name: string;
  readonly configuration: string;
  /** Ordered faults persist through restarts, as on real hardware: a bad disk stays bad. */
  #disk: DiskCondition = { kind: "healthy" };
  #driftPpm = 0;
  #brokerIsStopped = false;
  readonly #waiting: { readonly type: Order["type"]; done(): void }[] = [];

  constructor(settings: BoardSettings) {
    // A board that reports lacks also offers Kafka clients requests that it cannot serve.
    const options = ["--config", settings.configuration, "--orders", ...(settings.onLack ? ["--lacks"] : [])];
    super({
      ...settings,
      command: [...settings.command, ...options],
      channel: {
        initialMessages: () => this.#persistentOrders(),
        onMessage: (report) => this.#onMessage(report, settings),
      },
    });
    this.name = settings.name;
    this.configuration = settings.configuration;
  }

  /** Sends an order. Resolves when the board confirms it, or after a timeout. Persistent faults are ordered again at each start. */
  async order(order: Order): Promise<void> {
    switch (order.type) {
      case "setDisk":
        this.#disk = order.condition;
        break;
      case "setClockDrift":
        this.#driftPpm = order.driftPpm;
        break;
      case "stopBroker":
      case "startBroker":
        this.#brokerIsStopped = order.type === "stopBroker";
        break;
      case "jumpClock":
        break;
      default:
        order satisfies never;
    }
    this.send(order);
    if (this.state !== "starting" && this.state !== "running") return;
    await inTime(new Promise<void>((done) => this.#waiting.push({ type: order.type, done })), orderTimeoutMs);
  }

  #persistentOrders(): readonly Order[] {
    const orders: Order[] = [];
    if (this.#disk.kind !== "healthy") orders.push({ type: "setDisk", condition: this.#disk });
    if (this.#driftPpm !== 0) orders.push({ type: "setClockDrift", driftPpm: this.#driftPpm });
    if (this.#brokerIsStopped) orders.push({ type: "stopBroker" });
    return orders;
  }

  #onMessage({ order, lack, isGuess }: JsonObject, { onLack }: BoardSettings): void {
    if (typeof lack === "string") onLack?.(lack, isGuess === true);
    const first = this.#waiting.findIndex(({ type }) => type === order);
    for (const { done } of first === -1 ? [] : this.#waiting.splice(first, 1)) done();
  }
}

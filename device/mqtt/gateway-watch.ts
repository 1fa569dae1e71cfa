/** A client's subscription to the messages between gateways. They can carry all data of a cluster, so it pauses under load. */

import { decodeGatewayHead, type GatewayHead } from "../transport/gateway-codec.ts";

/** The characters that may arrive in each period. Beyond them, the broker sends nothing until the period ends. */
const lengthMax = 500_000;
const periodMs = 1_000;

/** Passes the messages on without their bodies. */
export class GatewayWatch {
  readonly #setSubscribed: (isSubscribed: boolean) => void;
  readonly #listeners: ((head: GatewayHead) => void)[] = [];
  #length = 0;
  #periodEndMs = 0;

  constructor(setSubscribed: (isSubscribed: boolean) => void) {
    this.#setSubscribed = setSubscribed;
  }

  addListener(listener: (head: GatewayHead) => void): void {
    if (this.#listeners.push(listener) === 1) this.#setSubscribed(true);
  }

  receive(payload: string, route: Pick<GatewayHead, "from" | "to">): void {
    if (this.#length <= lengthMax && this.#length + payload.length > lengthMax) this.#setSubscribed(false);
    this.#length += payload.length;
    const decoded = decodeGatewayHead(payload, route);
    if (decoded.ok) for (const listener of this.#listeners) listener(decoded.value);
  }

  /** Call this for each message of the boards. Their heartbeats replace a timer. */
  tick(nowMs: number): void {
    if (nowMs < this.#periodEndMs) return;
    if (this.#length > lengthMax) this.#setSubscribed(true);
    this.#length = 0;
    this.#periodEndMs = nowMs + periodMs;
  }
}

/** Connects the gateways of one board with their ports and its replica. Real and simulated boards use the same loop. */

import type { Applied } from "../machine/host.ts";
import type { Reply, Request } from "../transport/protocol.ts";
import type { AddressedMessage, Gateway, GatewayMessage, HttpGet, HttpResult, PortEffects } from "./gateway.ts";

/** A gateway with its client name in the cluster, and the port that executes its output. */
export type DrivenGateway = {
  readonly name: string;
  /** The name of its protocol. */
  readonly protocol: string;
  readonly gateway: Gateway;
  readonly port: {
    execute(effects: PortEffects): void;
    /** Closing ends all connections, reports each to the gateway as disconnected, and refuses new ones. */
    setOpen(isOpen: boolean): void;
  };
};

/** What the driver needs from its board. */
export type DriverHost = {
  /** Microseconds on the board's monotonic clock. */
  nowUs(): number;
  /** Whether the board may serve clients: see `Replica.whyNotServing`. */
  mayServe(): boolean;
  /** Called when a port sends bytes to a client. */
  onServed?(): void;
  /** Passes requests to the leader, after each round of drains; there may be none. May call the driver, except `settle`. */
  forward(requests: readonly Request[]): void;
  /** Sends a message, which the other board passes to its driver's `message`. */
  send?(protocol: string, message: AddressedMessage): void;
  /** Starts a request. Its result must be passed to `fetched`, in a later input of the board. */
  get?(protocol: string, request: HttpGet): void;
};

/**
 * The gateways of one board, during one boot. While the board may not serve, their ports are closed, and their requests
 * and messages are lost. Clients and the other boards then fail over as they do from a dead board.
 */
export class GatewayDriver {
  readonly #gateways: readonly DrivenGateway[];
  readonly #host: DriverHost;
  /** Whether the ports are open. Follows `mayServe` before each drain. */
  #isOpen = true;

  constructor(gateways: readonly DrivenGateway[], host: DriverHost) {
    this.#gateways = gateways;
    this.#host = host;
  }

  /** Handles expired deadlines and executes all effects. Call after each input of the board or of a port. */
  settle(): void {
    if (this.#gateways.length === 0) return;
    const nowUs = this.#host.nowUs();
    for (const { gateway } of this.#gateways) if (nowUs >= gateway.nextWakeUs()) gateway.wake(nowUs);
    // A leader may answer at once, and the answer may have further effects in any gateway.
    for (let hasRequests = true; hasRequests;) {
      const requests = this.#drain();
      hasRequests = requests.length > 0;
      this.#host.forward(requests);
    }
  }

  /** When `settle` must next be called. */
  nextWakeUs(): number {
    let nextUs = Number.POSITIVE_INFINITY;
    for (const { gateway } of this.#gateways) nextUs = Math.min(nextUs, gateway.nextWakeUs());
    return nextUs;
  }

  /** Passes a reply to the gateway that sent the request. Drops replies to the gateways of an earlier boot. */
  reply(reply: Reply): void {
    this.#gateways.find(({ name }) => name === reply.client)?.gateway.reply(reply, this.#host.nowUs());
  }

  /** Passes on a message of another board. Drops it if this board does not serve the protocol. */
  message(protocol: string, from: string, message: GatewayMessage): void {
    if (this.#host.mayServe()) this.#gatewayOf(protocol)?.message?.(from, message, this.#host.nowUs());
  }

  fetched(protocol: string, result: HttpResult): void {
    this.#gatewayOf(protocol)?.fetched?.(result, this.#host.nowUs());
  }

  applied(index: number, applied: Applied): void {
    for (const { gateway } of this.#gateways) gateway.applied(index, applied);
  }

  restored(): void {
    for (const { gateway } of this.#gateways) gateway.restored();
  }

  leaderChanged(): void {
    for (const { gateway } of this.#gateways) gateway.leaderChanged(this.#host.nowUs());
  }

  #gatewayOf(protocol: string): Gateway | undefined {
    return this.#gateways.find((each) => each.protocol === protocol)?.gateway;
  }

  #updatePorts(): void {
    const mayServe = this.#host.mayServe();
    if (mayServe === this.#isOpen) return;
    this.#isOpen = mayServe;
    for (const { port } of this.#gateways) port.setOpen(mayServe);
  }

  /** Executes the output of all gateways, and returns their requests. */
  #drain(): readonly Request[] {
    this.#updatePorts();
    const requests: Request[] = [];
    for (const { protocol, gateway, port } of this.#gateways) {
      const effects = gateway.drain(this.#host.nowUs());
      for (const request of effects.gets ?? []) this.#host.get?.(protocol, request);
      if (!this.#isOpen) continue;
      // Before the port, which may read further and settle again: later messages must not overtake these.
      for (const message of effects.messages ?? []) this.#host.send?.(protocol, message);
      if (effects.send.length > 0) this.#host.onServed?.();
      port.execute(effects);
      for (const request of effects.requests) requests.push(request);
    }
    return requests;
  }
}

/** A client of one node, for the requests after the last fault. */

import type { Body } from "../../../../device/node/message.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { Clients } from "../clients.ts";

/** What such a client uses. */
export type ClientParts = {
  readonly clients: Pick<Clients, "ask">;
  readonly patienceUs: number;
  newClient(): string;
};

/** Each timeout doubles the next one, since a node that is only slow has recovered. */
export class FinalClient {
  readonly node: string;
  readonly #parts: ClientParts;
  readonly #timeoutUsMax: number;
  #name: string;
  #timeoutUs: number;

  /** @param limitUs How long the run waits for the nodes. */
  constructor(node: string, parts: ClientParts, limitUs: number) {
    this.node = node;
    this.#parts = parts;
    this.#timeoutUsMax = Math.max(parts.patienceUs, Math.round(limitUs / 6));
    this.#name = parts.newClient();
    this.#timeoutUs = parts.patienceUs;
  }

  ask(body: Body, then: (call: Call) => void): void {
    const { clients, newClient } = this.#parts;
    clients.ask({ client: this.#name, node: this.node, body, timeoutUs: this.#timeoutUs }, true, (call) => {
      if (call.outcome === "info") this.#name = newClient();
      if (call.answer === null) this.#timeoutUs = Math.min(2 * this.#timeoutUs, this.#timeoutUsMax);
      then(call);
    });
  }
}

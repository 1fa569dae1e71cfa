/** A client for the requests after the last fault. */

import type { Body } from "../../../../device/node/message.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { EndingParts } from "./parts.ts";
import { awaited, type Routine } from "./routine.ts";

/** Makes one call at a time. It has a name of its own at each node, and a new one after an unknown outcome. */
export class FinalClient {
  readonly #parts: EndingParts;
  /** By node. */
  readonly #names = new Map<string, string>();

  constructor(parts: EndingParts) {
    this.#parts = parts;
  }

  *ask(node: string, body: Body, timeoutUs: number): Routine<Call> {
    const { clients, newClient } = this.#parts;
    const client = this.#names.get(node) ?? newClient();
    const call = yield* awaited<Call>((then) => clients.ask({ client, node, body, timeoutUs }, true, then));
    if (call.outcome === "info") this.#names.delete(node);
    else this.#names.set(node, client);
    return call;
  }
}

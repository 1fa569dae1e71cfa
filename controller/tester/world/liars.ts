/** Nodes that lie to other nodes. Their programs stay honest: what they send is changed on its way out. */

import type { Json } from "../../../device/json.ts";
import { ExactNumber } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { Manner } from "../../base/bench-action.ts";

/** Added to a true value to make a lie. It is large, so that a lie never equals a value that a client sent. */
const lieBy = 1_000_000;

/** Request fields that select the operation or its target, rather than carry a value. */
const plainFields = new Set(["type", "msg_id", "key", "at", "from", "to"]);

/** The liars of one run. They change the numbers that come from clients, and leave the protocol of the nodes alone. */
export class Liars {
  readonly #manners = new Map<string, Manner>();
  /** The names of the fields in which clients send values, such as `element`. */
  readonly #names = new Set<string>();
  readonly #values = new Set<number>();
  /** Whether nodes reuse the clients' field names, even as in `elements`. If not, numbers are matched by value. */
  #haveNames = false;

  /** @param manner `null`: the node is honest again. */
  set(node: string, manner: Manner | null): void {
    if (manner === null) this.#manners.delete(node);
    else this.#manners.set(node, manner);
  }

  has(node: string): boolean {
    return this.#manners.has(node);
  }

  /** Records the field names and values in a client's request. */
  noteRequest(request: Body): void {
    for (const [field, value] of Object.entries(request)) {
      if (plainFields.has(field)) continue;
      this.#names.add(field);
      if (typeof value === "number") this.#values.add(value);
    }
  }

  /**
   * Changes a message if its sender lies. Returns false if it is not sent at all.
   *
   * @param receiver The receiver's index among the nodes.
   */
  falsify(flight: Flight, receiver: number): boolean {
    if (this.#manners.size === 0) return true;
    const { body } = flight.message;
    const named = this.#changed(body, (field) => this.#isNamed(field));
    this.#haveNames ||= named !== body;
    const manner = this.#manners.get(flight.by);
    if (manner === undefined || (manner === "two-faced" && receiver % 2 === 0)) return true;
    if (manner === "silent") {
      flight.lost = "silent sender";
      return false;
    }
    const changed = this.#haveNames ? named : this.#changed(body, (_field, value) => this.#values.has(value));
    if (changed === body) return true;
    flight.message = { ...flight.message, body: changed };
    flight.meant = body;
    return true;
  }

  #isNamed(field: string): boolean {
    return [...this.#names].some((name) => field.includes(name));
  }

  /** Replaces the numbers for which `isTruth` returns true. Returns the same object if there are none. */
  #changed(body: Body, isTruth: (field: string, value: number) => boolean): Body {
    let count = 0;
    const change = (field: string, value: Json): Json => {
      if (typeof value === "number" && isTruth(field, value)) {
        count += 1;
        return value + lieBy;
      }
      if (Array.isArray(value)) return value.map((each) => change(field, each));
      if (typeof value !== "object" || value === null || value instanceof ExactNumber) return value;
      return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, change(name, each)]));
    };
    const changed = Object.fromEntries(
      Object.entries(body).map(([name, each]) => [name, protocolFields.has(name) ? each : change(name, each)]),
    );
    return count === 0 ? body : changed;
  }
}

const protocolFields = new Set(["type", "msg_id", "in_reply_to"]);

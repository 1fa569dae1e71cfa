/** The clients that run on a board: one sends the workload's setup request, and one works while the board is cut off. */

import { stringifyExact } from "../../../../device/node/exact-json.ts";
import type { Body, Message } from "../../../../device/node/message.ts";
import type { BoundedClock } from "../../../bench/agents/bounded-clock.ts";
import type { OwnCall, Stock } from "../protocol.ts";

/** What the clients need of their agent. */
export type OwnClientParts = {
  readonly node: string;
  readonly clock: Pick<BoundedClock, "latestUs">;
  /** An unused name for a client. */
  newName(): string;
  /** Sends a request to the node. Returns the time that was recorded for it. */
  send(request: Message): number;
};

type OpenCall = Pick<OwnCall, "request" | "invokedAtUs"> & {
  readonly timeout: NodeJS.Timeout;
  then(call: OwnCall): void;
};

/** A timeout passes in steps, so that a stall of the machine takes only one of them. */
const timeoutSteps = 10;

/** Each request has a client of its own, so that a late answer matches no other request. */
export class OwnClients {
  /** When the last request of the stock was sent. */
  lastRequestUs = 0;
  readonly #parts: OwnClientParts;
  readonly #open = new Map<string, OpenCall>();
  /** The requests that are left, in order. Empty before and after the load. */
  #stock: Stock = { requests: [], everyUs: 0, timeoutUs: 0 };
  #nextAtMs = 0;

  constructor(parts: OwnClientParts) {
    this.#parts = parts;
  }

  set stock(stock: Stock) {
    this.#stock = stock;
  }

  /** Sends the next request of the stock, if one is due. Only reads are sent again, since the values of others must be unique. */
  work(then: (call: OwnCall) => void): void {
    const {
      requests: [request, ...others],
      everyUs,
      timeoutUs,
    } = this.#stock;
    if (request === undefined || this.#open.size > 0 || performance.now() < this.#nextAtMs) return;
    this.#stock = { everyUs, timeoutUs, requests: request.type === "read" ? [...others, request] : others };
    this.#nextAtMs = performance.now() + everyUs / 1_000;
    this.lastRequestUs = this.ask(request, timeoutUs, then);
  }

  /** Sends a request, and returns its time. */
  ask(request: Body, timeoutUs: number, then: (call: OwnCall) => void): number {
    const { node, newName, send } = this.#parts;
    const client = newName();
    const invokedAtUs = send({ src: client, dest: node, body: { ...request, msg_id: 1 } });
    let steps = 0;
    const step = () => {
      steps += 1;
      if (steps === timeoutSteps) this.#complete(client, null);
    };
    const timeout = setInterval(step, timeoutUs / 1_000 / timeoutSteps);
    this.#open.set(client, { request, invokedAtUs, timeout, then });
    return invokedAtUs;
  }

  receive(message: Message): void {
    if (message.body.in_reply_to === 1) this.#complete(message.dest, message);
  }

  /** Ends all open calls without an answer. */
  giveUp(): void {
    for (const client of this.#open.keys()) this.#complete(client, null);
  }

  #complete(client: string, answer: Message | null): void {
    const open = this.#open.get(client);
    if (open === undefined) return;
    const { request, invokedAtUs, timeout, then } = open;
    this.#open.delete(client);
    clearInterval(timeout);
    then({ client, request, answer, invokedAtUs, endedByUs: this.#parts.clock.latestUs() });
  }
}

/** Why a node's reaction to the setup request is wrong; `null` if it is right. */
export function setupProblem(node: string, { request: { type }, answer }: OwnCall): string | null {
  if (answer === null) return `${node} did not answer "${type}".`;
  return answer.body.type === `${type}_ok` ? null : `${node} answered ${stringifyExact(answer.body)} to "${type}".`;
}

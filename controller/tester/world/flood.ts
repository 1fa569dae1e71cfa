/** Ends a run whose nodes send without end. It counts messages in the run's time, so the machine's speed does not matter. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Message } from "../../../device/node/message.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import { grouped } from "../../base/words.ts";
import type { RunSettings } from "../plan/settings.ts";
import { Runaway } from "../programs/failures.ts";
import { excerpt } from "../programs/process/line-break.ts";

/** Between nodes: `messages` in each window, or `perRequest` for each request and pair of nodes if that is more. */
const burst = { windowUs: 100_000, messages: 8_000, perRequest: 5 } as const;

/** Other receivers may get this many times more in their windows. A node may read a whole log from a service at once. */
const othersFactor = 5;
const secondUs = 1_000_000;

/**
 * A message bounces if it ends a chain of `hops` messages, each of which caused the next. The limit allows one endless chain for
 * each node, as a token in a ring needs, or a leader that answers each reply with an append. With many requests, the
 * limit is that of `burst.perRequest` instead.
 */
const bouncing = { hops: 100, windowUs: 5_000_000, perNode: 10_000 } as const;

/** The failure of nodes that send too much. */
export class Flood extends Runaway {}

/** A flood that proves no bug. Noise may have caused it, if each duplicate is answered, or a backing service gets a bulk load. */
export class UnprovenFlood extends Flood {}

/** For this long after a duplicate, a burst between nodes may be its effect. */
const amplifiedUs = secondUs;

/** Counts everything that the nodes of one run send. */
export class FloodWatch {
  readonly #nodes: readonly string[];
  readonly #backing: readonly string[];
  readonly #limits: {
    readonly [Kind in "nodes" | "bouncing" | "services" | "backing" | "clients" | "reports"]: RateLimit;
  };
  /** The length of the chain that a message between nodes ends. */
  readonly #hops = new WeakMap<Message, number>();
  /** By node: that length for the message of its latest turn. Empty in real time, where causes are unknown. */
  readonly #receivedHops = new Map<string, number>();

  constructor(settings: RunSettings) {
    const { bench, requestsPerSecond } = settings;
    const { length } = bench.boards;
    const forRequests = (windowUs: number) =>
      burst.perRequest * requestsPerSecond * (windowUs / secondUs) * length ** 2;
    const max = Math.max(burst.messages, forRequests(burst.windowUs));
    const othersMax = othersFactor * max;
    this.#nodes = bench.boards.map(({ name }) => name);
    this.#backing = settings.backing?.builtIn ?? [];
    this.#limits = {
      nodes: new RateLimit(
        max,
        burst.windowUs,
        "messages to each other",
        "Does a node forward what it has forwarded before?",
      ),
      services: new RateLimit(
        othersMax,
        burst.windowUs,
        "requests to services",
        "Does each answer cause several new requests?",
      ),
      backing: new RateLimit(
        othersMax,
        burst.windowUs,
        "commands to their backing services",
        "That is more than the simulator can record. If it is intended, send fewer in a test, or use --outside.",
        UnprovenFlood,
      ),
      clients: new RateLimit(othersMax, secondUs, "messages to clients", "Is a request answered again and again?"),
      reports: new RateLimit(othersMax, secondUs, "reports", "Report only what has changed."),
      bouncing: new RateLimit(
        Math.max(bouncing.perNode * length, forRequests(bouncing.windowUs)),
        bouncing.windowUs,
        "messages back and forth",
        "Does a node answer an answer, or pass on what it has passed on before?",
      ),
    };
  }

  noteTurn({ node, message }: BegunTurn): void {
    this.#receivedHops.set(node, (message && this.#hops.get(message)) ?? 0);
  }

  /** Noise has duplicated a message between nodes. */
  noteDuplicate(nowUs: number): void {
    this.#limits.nodes.amplifiedUntilUs = nowUs + amplifiedUs;
  }

  /** @throws {Flood} if this message is one too many */
  count(node: string, message: Message, nowUs: number): void {
    const limits = this.#limits;
    const { dest } = message;
    if (this.#backing.includes(node)) return;
    if (this.#backing.includes(dest)) {
      limits.backing.count(message, nowUs);
      return;
    }
    if (!this.#nodes.includes(dest)) {
      const kind = dest === "bench" ? "reports" : /^c\d/.test(dest) ? "clients" : "services";
      limits[kind].count(message, nowUs);
      return;
    }
    const hops = (this.#receivedHops.get(node) ?? 0) + 1;
    this.#hops.set(message, hops);
    limits.nodes.count(message, nowUs);
    if (hops > bouncing.hops) limits.bouncing.count(message, nowUs);
  }
}

class RateLimit {
  amplifiedUntilUs = 0;
  readonly #max: number;
  readonly #windowUs: number;
  readonly #excess: string;
  readonly #advice: string;
  readonly #Failure: typeof Flood;
  #window = { sinceUs: 0, count: 0 };

  constructor(max: number, windowUs: number, what: string, advice: string, Failure = Flood) {
    this.#max = max;
    this.#windowUs = windowUs;
    this.#excess = `The nodes sent more than ${grouped(max)} ${what} within ${grouped(windowUs / 1_000)} ms.`;
    this.#advice = advice;
    this.#Failure = Failure;
  }

  count(message: Message, nowUs: number): void {
    if (nowUs - this.#window.sinceUs > this.#windowUs) this.#window = { sinceUs: nowUs, count: 0 };
    this.#window.count += 1;
    if (this.#window.count <= this.#max) return;
    const facts = `${this.#excess} The last is ${excerpt(stringifyExact(message))}.`;
    if (nowUs >= this.amplifiedUntilUs)
      throw new this.#Failure(`${facts} ${this.#advice}`, [], { summary: this.#excess });
    throw new UnprovenFlood(
      `${facts} Noise had duplicated messages, which can multiply even a correct exchange at each step. ` +
        "Let the nodes ignore repeated answers, or test without noise.",
      [],
      { summary: this.#excess },
    );
  }
}

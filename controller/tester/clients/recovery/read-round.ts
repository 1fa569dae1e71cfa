/** Sends reads to every node, and repeats those that too few have answered. A follower or a shard may refuse some or all. */

import type { Body } from "../../../../device/node/message.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { sideBySide } from "../side-by-side.ts";
import type { FinalClient } from "./final-client.ts";
import { Wait, type WaitParts } from "./wait.ts";

/** What a round uses. */
export type RoundParts = WaitParts & {
  /** One for each node. */
  readonly readers: readonly FinalClient[];
  readonly patienceUs: number;
  /** The time between two reads of a node. */
  readonly gapUs: number;
  /** How long the nodes may go without answering a missing read. */
  readonly limitUs: number;
  /** How many nodes must answer a read. */
  neededFor(read: Body): number;
};

/** A node is left alone until the next pass if it has answered nothing for so many timeouts. */
const patiencesMax = 5;
/** While nothing changes, a pass only tries so many reads at each node. */
const sampleSize = 20;
const pauseUsMin = 200_000;

/** One round of reads. */
export class ReadRound {
  readonly #parts: RoundParts;
  readonly #onCall: (read: Body, call: Call) => void;
  /** The reads that lack an answer. One that has failed moves to the end, so that it does not block the others. */
  readonly #missing: Set<Body>;
  /** By read, the nodes that have answered it. */
  readonly #answering = new Map<Body, Set<string>>();
  /** It begins again with each answer to a missing read. */
  #wait: Wait;

  /** @param wait Runs since the nodes should have been able to answer. */
  constructor(reads: readonly Body[], parts: RoundParts, wait: Wait, onCall: (read: Body, call: Call) => void) {
    this.#parts = parts;
    this.#onCall = onCall;
    this.#missing = new Set(reads);
    this.#wait = wait;
  }

  /** Calls `then` with the reads that still lack an answer at the limit. */
  send(then: (missing: readonly Body[]) => void, isSample = false): void {
    const wait = this.#wait;
    const isLast = wait.isOver;
    const reads = [...this.#missing].slice(0, isSample && !isLast ? sampleSize : undefined);
    const afterPass = (): void => {
      const hasProgress = this.#wait !== wait;
      if (this.#missing.size === 0 || (isLast && !hasProgress)) then([...this.#missing]);
      else this.#wait.pause(Math.max(pauseUsMin, this.#wait.waitedUs / 4), () => this.send(then, !hasProgress));
    };
    const openAt = ({ node }: FinalClient) => reads.filter((read) => this.#answering.get(read)?.has(node) !== true);
    sideBySide(this.#parts.readers, (reader, done) => this.#passAt(reader, openAt(reader), done), afterPass);
  }

  #passAt(reader: FinalClient, reads: readonly Body[], then: () => void): void {
    const { world, patienceUs, gapUs } = this.#parts;
    let answeredUs = world.nowUs;
    const ask = (at: number, read: Body): void =>
      reader.ask(read, (call) => {
        if (call.outcome === "ok") answeredUs = world.nowUs;
        this.#note(read, call);
        goOn(at + 1);
      });
    const goOn = (at: number): void => {
      const read = reads[at];
      if (read === undefined || world.nowUs - answeredUs >= patiencesMax * patienceUs) then();
      else world.queue.at(world.nowUs + gapUs, () => ask(at, read));
    };
    goOn(0);
  }

  #note(read: Body, call: Call): void {
    const { limitUs, neededFor } = this.#parts;
    const answering = this.#answering.get(read) ?? new Set<string>();
    const wasMissing = this.#missing.delete(read);
    if (call.outcome === "ok") this.#answering.set(read, answering.add(call.node));
    if (wasMissing && call.outcome === "ok") this.#wait = new Wait(this.#parts, limitUs);
    if (answering.size < neededFor(read)) this.#missing.add(read);
    this.#onCall(read, call);
  }
}

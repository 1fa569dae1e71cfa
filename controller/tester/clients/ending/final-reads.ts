/**
 * Sends a model file's final reads to every node, and repeats them until the model accepts the answers, since replicas may catch
 * up late. A new answer replaces the node's earlier one, which never enters the history.
 */

import type { Body } from "../../../../device/node/message.ts";
import { type Call, endOf } from "../../../check/workloads/calls.ts";
import type { EndDecisions } from "../../plan/workloads/workload.ts";
import { FinalClient } from "./final-client.ts";
import type { EndingParts } from "./parts.ts";
import { type Routine, sideBySide } from "./routine.ts";
import type { Errand, Service } from "./service.ts";
import type { Wait } from "./wait.ts";

export type ReadResult = {
  /** `moot`: there was an outage, or the earlier calls are wrong already. The answers would only distract from that. */
  readonly end: "agreed" | "overdue" | "moot";
  /** How many answers have entered the history, and the nodes that have served every read. */
  readonly answers: number;
  readonly answering: readonly string[];
  readonly waitedUs: number;
};

/** The pause before a repetition is this share of the time so far. */
const pauses = { share: 1 / 3, usMin: 1_000_000 } as const;

/** One set of final reads. */
export class FinalReads {
  readonly #parts: EndingParts;
  readonly #service: Service;
  readonly #decisions: EndDecisions;
  /** By read and node: the latest answer. */
  readonly #latest = new Map<Body, Map<string, Call>>();

  constructor(parts: EndingParts, service: Service, decisions: EndDecisions) {
    this.#parts = parts;
    this.#service = service;
    this.#decisions = decisions;
  }

  /** @param wait Runs since the last fault or write. */
  *read(reads: readonly Body[], wait: Wait): Routine<ReadResult> {
    for (const read of reads) this.#latest.set(read, new Map());
    const end = yield* this.#repeat(reads, wait);
    const calls = end === "moot" ? [] : this.#answers().sort((one, other) => endOf(one) - endOf(other));
    for (const call of calls) this.#parts.calls.push(call);
    const answering = this.#service.nodes.filter(
      (node) => end !== "moot" && reads.every((read) => this.#latest.get(read)?.has(node)),
    );
    return { end, answers: calls.length, answering, waitedUs: wait.waitedUs };
  }

  /** There may be thousands of doubted parts. Until the deadline, the others are only read when the first has come right. */
  *#repeat(all: readonly Body[], wait: Wait): Routine<ReadResult["end"]> {
    let reads = all;
    let deferred: readonly (readonly Body[])[] = [];
    for (;;) {
      const isLast = wait.isOver;
      yield* this.#readEverywhere(reads);
      if (this.#service.outage !== null) return "moot";
      const answers = this.#answers();
      const found = this.#decisions.findDoubts(this.#parts.calls, answers, reads === all ? null : reads, isLast);
      if (found === null) return "moot";
      const readsAt = (positions: readonly number[]) => [
        ...new Set(positions.flatMap((at) => answers[at]?.request ?? [])),
      ];
      const doubted = [...found.map(readsAt), ...deferred];
      if (doubted.length === 0) return "agreed";
      if (isLast) return "overdue";
      if (found.length > 0) yield* wait.pause(Math.max(pauses.usMin, pauses.share * wait.waitedUs));
      const next = found.length === 0 || wait.isOver ? doubted.length : 1;
      [reads, deferred] = [doubted.slice(0, next).flat(), doubted.slice(next)];
    }
  }

  /** If all nodes have refused some reads, they may still have been recovering. Once one is served, each node gets the others again. */
  *#readEverywhere(reads: readonly Body[]): Routine {
    const service = this.#service;
    const client = new FinalClient(this.#parts);
    const unserved = () => reads.filter((read) => service.outage === null && this.#latest.get(read)?.size === 0);
    const serve = (read: Body) => service.serve(service.nodes, this.#errand(client, read), (each) => each === "served");
    const askAll = (some: readonly Body[]) => sideBySide(service.nodes.map((node) => this.#readAt(node, some)));
    yield* askAll(reads);
    const refused = unserved();
    if (refused[0] === undefined) return;
    yield* serve(refused[0]);
    yield* askAll(refused);
    for (const read of unserved()) yield* serve(read);
  }

  *#readAt(node: string, reads: readonly Body[]): Routine {
    const client = new FinalClient(this.#parts);
    for (const read of reads) {
      const call = yield* this.#service.ask(node, this.#errand(client, read));
      if (call === null || (call.answer === null && this.#service.isExempt(node))) return;
    }
  }

  #errand(client: FinalClient, read: Body): Errand {
    const onCall: Errand["onCall"] = (call, reception) => {
      if (reception === "served") this.#latest.get(read)?.set(call.node, call);
      // Without a fault, a later answer does not make up for an error.
      if (reception === "error" && this.#parts.records().faults.length === 0) this.#parts.calls.push(call);
      // A node that has handed its keys over refuses them. An error, however, does not take back an old answer.
      if (reception === "refused") this.#latest.get(read)?.delete(call.node);
    };
    return { client, request: read, afterError: () => read, onCall };
  }

  #answers(): Call[] {
    return [...this.#latest.values()].flatMap((calls) => [...calls.values()]);
  }
}

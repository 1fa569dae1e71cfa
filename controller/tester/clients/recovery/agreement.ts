/**
 * Repeats final reads until the model accepts their answers, since replicas may catch up late. A new answer replaces the node's
 * earlier one, which never enters the history.
 *
 * That does not hold for a request that the generator has also sent to that node. The model demands a current answer to it at
 * any time, so its first wrong answer is final.
 */

import type { Body } from "../../../../device/node/message.ts";
import { type Call, endOf, keyOf } from "../../../check/workloads/calls.ts";
import type { EndDecisions } from "../../plan/workloads/workload.ts";
import type { UnansweredReads } from "../ending.ts";
import { byKind, kindsOf } from "./baseline.ts";
import { ReadRound, type RoundParts } from "./read-round.ts";
import type { Wait } from "./wait.ts";

/** How the reads have ended. */
export type AgreementResult = {
  /** `wrong`: the model rejects calls that no later answer replaces. */
  readonly end: "agreed" | "overdue" | "wrong" | "unanswered";
  /** The answers for the history, in the order of their ends. */
  readonly calls: readonly Call[];
  readonly unanswered?: UnansweredReads;
};

/** What the reads use. */
export type AgreementParts = RoundParts & {
  /** All calls so far. */
  readonly history: readonly Call[];
  /** Those of them that the generator has made. */
  readonly generated: readonly Call[];
  readonly findDoubts: EndDecisions["findDoubts"];
};

const pauseUsMin = 1_000_000;

/** One set of final reads, with their repetitions. */
export class Agreement {
  readonly #parts: AgreementParts;
  readonly #wait: Wait;
  readonly #onEnd: (result: AgreementResult) => void;
  /** Each node and request of the generator. */
  readonly #generated: ReadonlySet<string>;
  /** The answers that no later one replaces. */
  readonly #firm: Call[] = [];
  /** By read and node: the other answers, of which only the latest counts. */
  readonly #latest = new Map<Body, Map<string, Call>>();
  /** By read and node: the last call, if it failed. */
  readonly #failures = new Map<Body, Map<string, Call>>();

  /** @param wait Runs since the last fault or write. */
  constructor(parts: AgreementParts, wait: Wait, onEnd: (result: AgreementResult) => void) {
    this.#parts = parts;
    this.#wait = wait;
    this.#onEnd = onEnd;
    this.#generated = new Set(parts.generated.map(placeOf));
  }

  begin(reads: readonly Body[]): void {
    const isLast = this.#wait.isOver;
    this.#read(reads, () => this.#judge(null, isLast, (doubts) => this.#goOn(doubts, isLast)));
  }

  /** @param isLast Whether all doubted reads were sent after the limit. */
  #goOn(doubts: readonly (readonly Body[])[], isLast: boolean): void {
    if (doubts.length === 0) this.#onEnd({ calls: this.#calls(), end: "agreed" });
    else if (isLast) this.#onEnd({ calls: this.#calls(), end: "overdue" });
    else this.#wait.pause(Math.max(pauseUsMin, this.#wait.waitedUs / 3), () => this.#repeat(doubts));
  }

  /** There may be thousands of doubted parts. Until the limit, the others are only read when the first has come right. */
  #repeat(doubts: readonly (readonly Body[])[]): void {
    const [first = [], ...others] = doubts;
    const readAll = (reads: readonly Body[]): void => {
      const isLast = this.#wait.isOver;
      this.#read(reads, () => this.#judge(reads, isLast, (left) => this.#goOn(left, isLast)));
    };
    if (this.#wait.isOver || others.length === 0) readAll(doubts.flat());
    else {
      this.#read(first, () =>
        this.#judge(first, false, (left) => (left.length === 0 ? readAll(others.flat()) : this.#goOn(doubts, false))),
      );
    }
  }

  #read(reads: readonly Body[], then: () => void): void {
    new ReadRound(reads, this.#parts, this.#wait, (read, call) => this.#take(read, call)).send((missing) => {
      const failuresOf = (read: Body): number => this.#failures.get(read)?.size ?? 0;
      const [read] = missing.toSorted((one, other) => failuresOf(other) - failuresOf(one));
      if (read === undefined) then();
      else this.#onEnd({ end: "unanswered", calls: this.#firm, unanswered: this.#describe(read, missing.length) });
    });
  }

  #describe(read: Body, count: number): UnansweredReads {
    const [kind = ""] = kindsOf(read);
    const needed = this.#parts.neededFor(read);
    const ofKind = byKind([...this.#parts.history, ...this.#calls()]).get(kind) ?? [];
    const failures = [...(this.#failures.get(read)?.values() ?? [])];
    return { count, needed, failures, hasKindWorked: needed > 1 || ofKind.some(({ outcome }) => outcome === "ok") };
  }

  #take(read: Body, call: Call): void {
    const { node, outcome } = call;
    if (outcome === "ok" && this.#generated.has(placeOf(call))) this.#firm.push(call);
    else if (outcome === "ok") byNode(this.#latest, read).set(node, call);
    else byNode(this.#failures, read).set(node, call);
    if (outcome === "ok") this.#failures.get(read)?.delete(node);
    // A node that has handed its keys over refuses them. An error, however, does not take back an old answer.
    if (outcome === "fail") this.#latest.get(read)?.delete(node);
  }

  /** @param reads Only their parts of the model are judged; with `null`, all parts. */
  #judge(reads: readonly Body[] | null, isLast: boolean, then: (doubts: readonly (readonly Body[])[]) => void): void {
    const { history, findDoubts } = this.#parts;
    const open = this.#replaceable();
    const doubts = findDoubts([...history, ...this.#firm], open, reads, isLast);
    const readsAt = (positions: readonly number[]) => [...new Set(positions.flatMap((at) => open[at]?.request ?? []))];
    // The other answers may only be early, and would distract from the wrong one.
    if (doubts === null) this.#onEnd({ calls: this.#firm, end: "wrong" });
    else then(doubts.map(readsAt));
  }

  #replaceable(): readonly Call[] {
    return [...this.#latest.values()].flatMap((calls) => [...calls.values()]);
  }

  #calls(): readonly Call[] {
    return [...this.#firm, ...this.#replaceable()].sort((one, other) => endOf(one) - endOf(other));
  }
}

function placeOf({ node, request }: Call): string {
  return `${node} ${keyOf(request)}`;
}

function byNode(calls: Map<Body, Map<string, Call>>, read: Body): Map<string, Call> {
  const ofRead = calls.get(read) ?? new Map<string, Call>();
  calls.set(read, ofRead);
  return ofRead;
}

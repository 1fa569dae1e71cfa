/** A learner's logical clocks on several nodes, and the events that they have stamped. */

import { isBefore, type Vector } from "../../../../device/algorithms/clock/index.ts";
import type { Json } from "../../../../device/json.ts";
import { createRandom } from "../../../../device/random.ts";
import { Caller, type Instance } from "../../scenes/caller.ts";
import { type Reader, readJson, wrongResult } from "../../scenes/results.ts";
import type { Learner } from "../../script/learner.ts";
import { substitutesOfNode } from "../../script/missing-globals.ts";
import { type CausalEvent, type ClockPromise, checkClocks, type StampedEvent } from "./clock-runs.ts";

/** By how much the clock of n2 is slow. One second passes between two messages. */
const usualSkewMs = 2_000;
const startMs = 10_000;

/** A kind of clock: its guarantee, and how its timestamps are read and compared. */
type ClockKind = {
  readonly promise: ClockPromise;
  readonly readStamp: Reader<Json>;
  readonly isSmaller: (one: Json, other: Json) => boolean;
};

/** The name of a clock that the learner exports. */
export type ClockName = "lamport" | "vector";

const clockKinds: Record<ClockName, ClockKind> = {
  lamport: {
    promise: "consistent",
    readStamp(result, name) {
      if (isNumeric(result)) return result;
      throw wrongResult(name, result, "the timestamp, a number");
    },
    isSmaller: (one, other) => Number(one) < Number(other),
  },
  vector: {
    promise: "exact",
    readStamp(result, name) {
      const isObject = typeof result === "object" && result !== null && !(result instanceof Map);
      const counts = isObject ? Object.values(result) : null;
      const isVector = counts !== null && counts.length <= countsMax && counts.every((each) => isNumeric(each ?? 0));
      if (isVector) return readJson(result, name, "timestamp");
      throw wrongResult(name, result, "the timestamp, with a number for each node, such as { n1: 2, n2: 1 }");
    },
    isSmaller: (one, other) => isBefore(one as Vector, other as Vector),
  },
};

/** More than the events of any run, so a vector may even have a count for each event. */
const countsMax = 1_000;

function isNumeric(value: unknown): value is number | string {
  return Number.isFinite(typeof value === "string" ? Number(value) : value);
}

/** The clocks of one run. `start` and `stamp` throw a `Stop` if the learner's code fails. */
export class Clocks {
  readonly #kind: ClockKind;
  readonly #create: (id: string) => Instance;
  readonly #clocks = new Map<string, Instance>();
  readonly #latest = new Map<string, CausalEvent>();
  readonly #stamped: StampedEvent[] = [];
  /** How many of those agree with each other. */
  #judged = 0;
  #nowMs: number;

  constructor(learner: Learner, name: ClockName, ids: readonly string[], skewMs = usualSkewMs) {
    this.#kind = clockKinds[name];
    this.#nowMs = startMs + skewMs - usualSkewMs;
    this.#create = (id) => startClock(learner, name, id, ids, () => this.#nowMs - (id === "n2" ? skewMs : 0));
  }

  start(node: string): void {
    this.#clocks.set(node, this.#create(node));
  }

  /** Asks a node's clock for the timestamp of a sending, or of the arrival of `sent`. */
  stamp(node: string, sent?: StampedEvent): StampedEvent {
    const { readStamp } = this.#kind;
    const clock = this.#clocks.get(node);
    if (clock === undefined) throw new RangeError(`There is no node ${node}.`);
    if (sent === undefined) this.#nowMs += 1_000;
    const stamp =
      sent === undefined ? clock.call("tick", [], readStamp) : clock.call("receive", [sent.stamp], readStamp);
    const causes = [this.#latest.get(node), sent?.event].filter((event) => event !== undefined);
    const event = { node, past: new Set(causes.flatMap((each) => [each, ...each.past])) };
    this.#latest.set(node, event);
    this.#stamped.push({ event, stamp });
    return { event, stamp };
  }

  /** What is wrong with the timestamps so far, or `null`. */
  judge(): string | null {
    const { promise, isSmaller } = this.#kind;
    const problem = checkClocks(promise, this.#stamped, isSmaller, this.#judged);
    if (problem === null) this.#judged = this.#stamped.length;
    return problem;
  }
}

function startClock(
  learner: Learner,
  name: ClockName,
  id: string,
  nodes: readonly string[],
  nowMs: () => number,
): Instance {
  const random = createRandom(id);
  const node = {
    id,
    ids: nodes,
    random: () => random.between(0, 2 ** 30) / 2 ** 30,
    get nowMs() {
      return nowMs();
    },
  };
  Object.assign(learner.substitutes, { clock: substitutesOfNode.clock, random: substitutesOfNode.random });
  return new Caller(learner, id).start(name, [node], ["tick", "receive"]);
}

/** Example: `{n1: 2, n2: 1}`. */
export function stampText(stamp: Json): string {
  if (typeof stamp !== "object" || stamp === null) return String(stamp);
  return `{${Object.entries(stamp)
    .map(([id, number]) => `${id}: ${number}`)
    .join(", ")}}`;
}

/** What clients asked of nodes that speak Maelstrom's protocol, what they were answered, and the judgement of a promise. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import type { VerdictName } from "../check.ts";

/** One request of a client, and its answer. Plain JSON. */
export type Call = {
  /** The client. After an unknown outcome it continues under a new name. */
  readonly client: string;
  /** The node to which the request was sent. */
  readonly node: string;
  readonly request: Body;
  /** `null` if none arrived in time. */
  readonly answer: Body | null;
  /** `ok`: it took effect. `fail`: it certainly did not. `info`: unknown. */
  readonly outcome: "ok" | "fail" | "info";
  readonly invokedAtUs: number;
  readonly completedAtUs: number | null;
  /** When the client stopped waiting; missing if an answer arrived. */
  readonly gaveUpAtUs?: number;
  /** Whether it was sent after all faults, when everything had been quiet for a while. */
  readonly isFinal: boolean;
};

/** The judgement of one promise. */
export type Judged = {
  /** A short name of the promise. */
  readonly name: string;
  readonly verdict: VerdictName;
  /** Whole sentences, for people. */
  readonly reason: string;
  /** The few calls that show it, in the order of time; empty unless `invalid`. */
  readonly calls: readonly Call[];
  /** For a user's model: a picture of where every order of the calls ends, as lines of text. */
  readonly diagram?: string;
  /** For a queue, which has no dead end: the place of the wrong dequeue in `calls`. */
  readonly wrong?: number;
  /** For a user's model: the wrong answer as data. Its places are those in `calls`. */
  readonly deadEnd?: DeadEnd;
  /** The element or record concerned, by which the messages that carried it can be found. */
  readonly about?: unknown;
  /** Set if only the final answers are at fault, and more time might have put them right. */
  readonly isOverdue?: true;
};

/** The answer that no order of the calls gets past. Answers are texts as in the checker's picture, but whole. */
export type DeadEnd<CallReference = Call> = {
  /** The place, among the calls in the picture, of the call with that answer. */
  readonly wrong: number;
  readonly got: string;
  /** The first answers that the model allows instead, and how many further ones there are. */
  readonly expected: readonly string[];
  readonly moreExpected: number;
  /** For each call in the picture: the model's state after it, or what the model expected of it. */
  readonly notes: readonly string[];
  /** For each call in the picture: its note if it has changed the state, or else `null`. */
  readonly changes?: readonly (string | null)[];
  /** The last calls on the same data whose outcome is unknown. The picture has only those that must have taken effect. */
  readonly undecided: readonly CallReference[];
};

/** A promise that holds. */
export function kept(name: string, reason: string): Judged {
  return { name, verdict: "valid", reason, calls: [] };
}

/** A broken promise, with the calls that show it. */
export function broken(name: string, reason: string, calls: readonly Call[], about?: unknown): Judged {
  const inOrder = [...new Set(calls)].sort((one, other) => one.invokedAtUs - other.invokedAtUs);
  return { name, verdict: "invalid", reason, calls: inOrder, ...(about !== undefined && { about }) };
}

/** A broken promise about the final answers, which more time might have kept. */
export function overdue(name: string, reason: string, calls: readonly Call[], about?: unknown): Judged {
  return { ...broken(name, reason, calls, about), isOverdue: true };
}

/** When a call ended; never, if no answer arrived. */
export function endOf(call: Call): number {
  return call.completedAtUs ?? Number.POSITIVE_INFINITY;
}

/** The last final call to each node. */
export function lastFinalCalls(calls: readonly Call[]): ReadonlyMap<string, Call> {
  return new Map(calls.filter(({ isFinal }) => isFinal).map((call) => [call.node, call]));
}

/** The first node that did not answer in the end, as a broken promise; `null` if all did. */
export function silentNode(name: string, finals: ReadonlyMap<string, Call>): Judged | null {
  for (const call of finals.values()) {
    if (call.outcome === "ok") continue;
    const how = call.answer === null ? "did not answer" : `answered ${stringifyExact(call.answer)} to`;
    const reason =
      `${call.node} ${how} "${call.request.type}" in the end, after all faults had ended and all was quiet. ` +
      "A node must serve its clients again once it reaches the others.";
    return overdue(name, reason, [call]);
  }
  return null;
}

export { keyOf } from "../../../device/node/exact-json.ts";

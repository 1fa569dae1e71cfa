/** Finds the calls, the node and the moment at which a run has failed. */

import type { Flight, NodeEvent } from "../../../../sim/nodes/nodes.ts";
import type { Call, Judged } from "../../../check/workloads/calls.ts";
import { isClient } from "../../clients/clients.ts";
import { spanOf } from "../../verdict/answers.ts";
import { hangPromise, unansweredCallOf } from "../../verdict/hangs.ts";
import type { StoredRecords } from "./model.ts";

export type Focus = {
  /** `refusal`: the nodes do not serve requests that they must. `none`: no call or node is at fault. */
  readonly kind: "answer" | "hang" | "refusal" | "program" | "none";
  /** The first broken promise. */
  readonly promise: Judged | undefined;
  /** The calls that the promise names, and those of them that went wrong. They are the history's own objects, if it has them. */
  readonly calls: readonly Call[];
  readonly wrong: readonly Call[];
  /** The node that has failed, or got the first wrong call. Empty if there is none. */
  readonly node: string;
  /** What happens later has no part in the failure. */
  readonly endUs: number;
};

const openCallsMax = 3;

export function focusOf({ promises, failure, events, calls: history }: StoredRecords): Focus {
  const promise = promises.find(({ verdict }) => verdict === "invalid");
  const lastUs = Math.max(events.at(-1)?.atUs ?? 0, spanOf(history).toUs);
  const inHistory = (call: Call): Call => history.find((each) => isSameCall(each, call)) ?? call;
  if (failure !== null) {
    const failed = events.findLast((event) => event.kind === "fails");
    const node = failed?.node ?? failure.message.split(/[ ':]/, 1).join("");
    const calls = openCallsAt(node, events).map(inHistory);
    return { kind: "program", promise, calls, wrong: [], node, endUs: failed?.atUs ?? lastUs };
  }
  const calls = (promise?.calls ?? []).map(inHistory);
  if (promise === undefined || calls.length === 0)
    return { kind: "none", promise, calls, wrong: [], node: "", endUs: lastUs };
  const kind = promise.name === "linearizable" ? "answer" : promise.name === hangPromise ? "hang" : "refusal";
  const wrong = kind === "answer" ? calls.filter((_, at) => at === wrongPlace(promise)) : calls;
  const endUs = kind === "hang" ? lastUs : spanOf(calls).toUs;
  return { kind, promise, calls, wrong, node: wrong[0]?.node ?? "", endUs };
}

/** The verdict and the history store separate copies of a call. */
export function isSameCall(one: Call, other: Call): boolean {
  return one.client === other.client && one.invokedAtUs === other.invokedAtUs;
}

/** The last requests that a node got and did not answer. The history lacks those that were open when the run ended. */
function openCallsAt(node: string, events: readonly NodeEvent[]): readonly Call[] {
  const startUs = events.findLast((event) => event.kind === "starts" && event.node === node)?.atUs ?? 0;
  const open = new Map<string, Flight>();
  for (const event of events) {
    if (event.kind !== "message" || event.atUs < startUs) continue;
    if (isClient(event.by) && event.message.dest === node && event.arrivedUs !== null) open.set(event.by, event);
    else open.delete(event.message.dest);
  }
  return [...open.values()].slice(-openCallsMax).map((request) => unansweredCallOf(request, false));
}

/** For a queue, and in runs of earlier releases, only the picture marks the wrong call. */
function wrongPlace({ deadEnd, diagram = "", calls }: Judged): number {
  const [, client] = /^✗ +call \d+, (\S+)/m.exec(diagram) ?? [];
  return deadEnd?.wrong ?? calls.findLastIndex((call) => call.client === (client ?? call.client));
}

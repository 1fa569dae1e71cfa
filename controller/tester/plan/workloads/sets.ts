/** The workloads `broadcast`, `g-set` and `set`: in the end, every node has everything. */

import type { Body } from "../../../../device/node/message.ts";
import type { Random } from "../../../../device/random.ts";
import { broken, type Call, type Judged, kept, lastFinalCalls } from "../../../check/workloads/calls.ts";
import { type BroadcastPromise, broadcastPromises, checkDeliveries } from "../../../check/workloads/orders.ts";
import { checkSet, lostChanges, type SetHistory } from "../../../check/workloads/sets.ts";
import { neighboursOf } from "../../../experiment/programs/topology.ts";
import { answered, type Requests, readOnce, requested, type Workload } from "./workload.ts";

/** Nodes pass on messages until every node has all of them. */
export const broadcast: Workload = {
  answers: { topology: {}, broadcast: {}, read: { messages: "a list" } },
  setup: (nodes, { topology }) => ({ type: "topology", topology: neighboursOf(topology, nodes) }),
  start: (random) => growing(random, (message) => ({ type: "broadcast", message })),
  growingSet: messagesOf,
  losses: (calls) => lostChanges({ ...messagesOf(calls), removes: [] }),
  judge: (calls, { promise }) => {
    const complete = checkSet(calls, { ...messagesOf(calls), removes: [], allowsRepeats: promise === null });
    return promise === null || complete.verdict !== "valid" ? complete : judgeOrder(calls, promise);
  },
};

function messagesOf(calls: readonly Call[]) {
  return { adds: changesOf(calls, "broadcast", "message"), reads: readsOf(calls, "messages") };
}

/** Checks the order of delivery, which is the order in which nodes return their messages. */
function judgeOrder(calls: readonly Call[], promise: BroadcastPromise): Judged {
  const reads = answered(calls, "read");
  const last = [...lastFinalCalls(calls).values()];
  const nodes = last.map(({ node, answer }) => ({ node, survives: true, messages: answer?.["messages"] ?? [] }));
  const delivered = new Set(nodes.flatMap(({ messages }) => messages));
  const sent = calls
    .filter(({ request }) => request.type === "broadcast" && delivered.has(request["message"]))
    .sort((one, other) => one.invokedAtUs - other.invokedAtUs)
    .map(({ node, request, invokedAtUs }) => {
      const before = reads.filter((read) => read.node === node && (read.completedAtUs ?? 0) < invokedAtUs).at(-1);
      return { message: request["message"], node, after: before?.answer["messages"] ?? [] };
    });
  // A node that sorts its answers has still delivered each message when a read first returned it.
  const asFirstRead = nodes.map((row) => {
    const lists = reads.filter(({ node }) => node === row.node).map(({ answer }) => answer["messages"]);
    const inOrder = new Set<number>();
    for (const list of lists) for (const message of list) if (delivered.has(message)) inOrder.add(message);
    return { ...row, messages: [...inOrder] };
  });
  const wrong = checkDeliveries(promise, { sent, nodes }) ?? checkDeliveries(promise, { sent, nodes: asFirstRead });
  return wrong === null
    ? kept(promise, `It holds: ${broadcastPromises[promise]}.`)
    : broken(promise, wrong.problem, last);
}

/** A set to which elements are only added. */
export const growOnlySet: Workload = {
  answers: { add: {}, read: { value: "a list" } },
  start: (random) => growing(random, (element) => ({ type: "add", element })),
  growingSet: (calls) => ({ adds: changesOf(calls, "add", "element"), reads: readsOf(calls, "value") }),
  losses: (calls) => lostChanges(historyOf(calls)),
  judge: (calls) => checkSet(calls, { ...historyOf(calls), allowsRepeats: true }),
};

/** A set from which elements are also removed. A client removes only what its node has returned. */
export const removableSet: Workload = {
  answers: { add: {}, remove: {}, read: { value: "a list" } },
  start: (random) => {
    const adds = growing(random, (element) => ({ type: "add", element }), true);
    const known = new Map<number, readonly unknown[]>();
    return {
      ...adds,
      next: (client) => {
        const elements = known.get(client) ?? [];
        if (elements.length === 0 || !random.chance(1, 4)) return adds.next(client);
        return { type: "remove", element: random.pick(elements) };
      },
      completed: (client, { request, answer, outcome }) => {
        if (outcome !== "ok") return;
        if (request.type === "read") known.set(client, answer?.["value"] ?? []);
        else if (request.type === "add") known.set(client, [...(known.get(client) ?? []), request["element"]]);
      },
    };
  },
  losses: (calls) => lostChanges(historyOf(calls)),
  judge: (calls) => checkSet(calls, historyOf(calls)),
};

function historyOf(calls: readonly Call[]): SetHistory {
  return {
    adds: changesOf(calls, "add", "element"),
    removes: changesOf(calls, "remove", "element"),
    reads: readsOf(calls, "value"),
  };
}

/** Adds new elements and reads, in equal parts. If `repeats`, sometimes adds an element for the second time. */
function growing(random: Random, add: (element: number) => Body, repeats = false): Requests {
  let count = 0;
  return {
    next: () => {
      if (random.chance(1, 2)) return { type: "read" };
      if (repeats && count > 0 && random.chance(1, 10)) return add(random.between(0, count));
      count += 1;
      return add(count - 1);
    },
    final: readOnce,
  };
}

function changesOf(calls: readonly Call[], type: string, field: string) {
  return requested(calls, type).map((call) => ({ element: call.request[field], call }));
}

function readsOf(calls: readonly Call[], field: string) {
  return answered(calls, "read").map((call) => ({ elements: call.answer[field], call }));
}

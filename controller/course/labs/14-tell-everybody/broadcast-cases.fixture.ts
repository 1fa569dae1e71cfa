/** For each promise of a broadcast, the small case that shows whether one of Adrift's own algorithms keeps it. */

import type { ClientRequest, SmallCase } from "../../../../sim/nodes/surprises.ts";
import type { BroadcastPromise } from "../../../check/workloads/orders.ts";
import { messagesOf } from "./broadcast-cases.ts";

/** The case for a promise. Its program must support the workload `broadcast`. */
export function broadcastCase(promise: BroadcastPromise): SmallCase {
  return {
    ids: promise === "link" ? ["n1", "n2"] : ["n1", "n2", "n3"],
    clients: clients[promise],
    surprises: promise === "link" || promise === "best-effort" ? ["late", "cut", "dies"] : ["late", "dies"],
    view: { type: "read" },
    // Enough to send a message again after a cut.
    settleMs: 300,
    // The case for links shows what happens to acknowledgements.
    isRoutine: ({ body }) => promise !== "link" && body.type === "received",
  };
}

const onlyA = [[send("n1", "A")]];

const clients: Record<BroadcastPromise, SmallCase["clients"]> = {
  link: onlyA,
  "best-effort": onlyA,
  reliable: onlyA,
  uniform: onlyA,
  fifo: [[send("n1", "A"), send("n1", "B")]],
  causal: [[send("n1", "Lunch?")], [{ ...send("n2", "Yes!"), when: (view) => messagesOf(view).includes("Lunch?") }]],
  total: [[send("n1", "red")], [send("n2", "blue")]],
};

function send(node: string, message: string): ClientRequest {
  return { node, body: { type: "broadcast", message } };
}

/** For labs whose code never sends by itself: a person asks a node to send, and the lab carries the message. */

import type { Body } from "../../../device/node/index.ts";
import type { Move, Play } from "../trace/play.ts";
import { MessageIds } from "../trace/tape.ts";
import type { Offer } from "./rules.ts";

/** What a person asks of a node. */
export type Asking = { readonly node: string; readonly body: Body };

/** A request, or the arrival of the message that an earlier one has caused. */
export type Exchange = Asking | { readonly arrivalOf: Asking };

/** The request to send a message. */
export function askToSend(node: string, to: string): Asking {
  return { node, body: { type: "send", to } };
}

/** The requests to send to each other node. */
export function sendOffers(node: string, ids: readonly string[]): readonly Offer[] {
  return ids.filter((id) => id !== node).map((to) => ({ label: `send to ${to}`, body: askToSend(node, to).body }));
}

/** The run in which all messages between nodes have this type. Of all `nodes`, only `ids` act. */
export function playOfExchanges(
  ids: readonly string[],
  nodes: number,
  type: string,
  exchanges: readonly Exchange[],
): Play {
  const messageIds = new MessageIds();
  for (const id of ids) messageIds.restart(id);
  const sent = new Map<Asking, string>();
  const moves = exchanges.map((exchange): Move => {
    if ("arrivalOf" in exchange) return { kind: "deliver", message: sent.get(exchange.arrivalOf) ?? "" };
    const { node, body } = exchange;
    if (body.type === "send") sent.set(exchange, messageIds.of({ src: node, dest: body["to"], body: { type } }));
    return { kind: "request", client: "c1", node, body };
  });
  return { ids, given: nodes, seed: 1, moves };
}

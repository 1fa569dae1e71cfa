/**
 * Causal broadcast: no node gets an answer before its question.
 *
 * With each message, send how many you have delivered from each node; the receiver waits until it has delivered those.
 */

import type { Json } from "../../json.ts";
import type { Node } from "../../node/index.ts";
import type { Broadcast, Deliver } from "./broadcast.ts";
import { reliable } from "./reliable.ts";

/** A message count for each sender. */
type Counts = { [node: string]: number };

/** Creates a broadcast that delivers a message only after those that its sender had delivered. */
export function causal<Message extends Json>(node: Node, deliver: Deliver<Message>): Broadcast<Message> {
  const all = reliable<{ after: Counts; message: Message }>(node, receive);
  const delivered: Counts = {};
  const early: { from: string; after: Counts; message: Message }[] = [];

  function receive({ after, message }: { after: Counts; message: Message }, from: string): void {
    early.push({ from, after, message });
    for (;;) {
      const place = early.findIndex((each) => includes(delivered, each.after));
      const [next] = place === -1 ? [] : early.splice(place, 1);
      if (next === undefined) return;
      delivered[next.from] = (delivered[next.from] ?? 0) + 1;
      deliver(next.message, next.from);
    }
  }

  return {
    broadcast: (message) => all.broadcast({ after: { ...delivered }, message }),
    handlers: all.handlers,
  };
}

function includes(delivered: Counts, needed: Counts): boolean {
  return Object.entries(needed).every(([node, count]) => (delivered[node] ?? 0) >= count);
}

/**
 * Uniform broadcast: if any node delivers a message, even one that then dies, all surviving nodes do.
 *
 * Forward the message as in a reliable broadcast, but deliver it only when a majority has it. One of them survives, as
 * long as a majority does.
 */

import type { Json } from "../../json.ts";
import type { Node } from "../../node/index.ts";
import { bestEffort } from "./best-effort.ts";
import type { Broadcast, Deliver } from "./broadcast.ts";

/** A message on its way. Its first sender and number identify it. */
type Copy<Message> = { from: string; number: number; message: Message };

/** Creates a uniform broadcast, which delivers a message only when a majority has it. */
export function uniform<Message extends Json>(node: Node, deliver: Deliver<Message>): Broadcast<Message> {
  const all = bestEffort<Copy<Message>>(node, receive);
  /** By message: the nodes known to have it, because this node received a copy from them. */
  const owners = new Map<string, Set<string>>();
  const delivered = new Set<string>();
  let count = 0;

  function receive(copy: Copy<Message>, sender: string): void {
    const name = `${copy.from}/${copy.number}`;
    const isNew = !owners.has(name);
    const nodes = (owners.get(name) ?? new Set()).add(sender);
    owners.set(name, nodes);
    // This node receives its own copy at once, and so becomes an owner too.
    if (isNew) all.broadcast(copy);
    if (nodes.size <= node.ids.length / 2 || delivered.has(name)) return;
    delivered.add(name);
    deliver(copy.message, copy.from);
  }

  return {
    broadcast: (message) => receive({ from: node.id, number: count++, message }, node.id),
    handlers: all.handlers,
  };
}

/**
 * Consistent broadcast among liars: no two honest nodes deliver different messages.
 *
 * Echo the first version that you receive from the sender to all nodes; deliver at more than `(n + f) / 2` equal
 * echoes. Any two such groups have an honest node in common, and it echoes only one message.
 */

import type { Json } from "../../json.ts";
import type { Node } from "../../node/index.ts";
import { bestEffort } from "../broadcast/best-effort.ts";
import type { Broadcast, Deliver } from "../broadcast/broadcast.ts";
import { createOnce, createTally, liarsMax } from "./tally.ts";

/** The sender's message, or an echo of it. `from` and `number` identify the message. */
type Note<Message> = { kind: "message" | "echo"; from: string; number: number; message: Message };

/** Creates a consistent broadcast, which delivers a message when enough nodes have echoed it. */
export function consistent<Message extends Json>(node: Node, deliver: Deliver<Message>): Broadcast<Message> {
  const all = bestEffort<Note<Message>>(node, receive);
  const quorum = Math.floor((node.ids.length + liarsMax(node.ids.length)) / 2) + 1;
  const echoes = createTally();
  const once = createOnce();
  let count = 0;

  function receive(note: Note<Message>, sender: string): void {
    const { kind, from, number, message } = note;
    const name = `${from}/${number}`;
    if (kind === "message") {
      // No node can send messages under another name.
      if (sender === from) once(`echo ${name}`, () => all.broadcast({ ...note, kind: "echo" }));
    } else if (echoes(name, message, sender) >= quorum) {
      once(`deliver ${name}`, () => deliver(message, from));
    }
  }

  return {
    broadcast: (message) => all.broadcast({ kind: "message", from: node.id, number: count++, message }),
    handlers: all.handlers,
  };
}

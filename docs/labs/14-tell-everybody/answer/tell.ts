import type { Handlers, Node } from "adrift-raft/node";

/**
 * Deliver a message when a majority has it: then one node that has it
 * survives, and sends it to the rest.
 */
export default function tell(
  { id, ids, send }: Node,
  deliver: (message: string) => void,
): Handlers {
  /** By message: the nodes that have it, as far as this node knows. */
  const owners = new Map<string, Set<string>>();
  const delivered = new Set<string>();

  function learn(message: string, from: string) {
    let nodes = owners.get(message);
    if (nodes === undefined) {
      nodes = new Set([id]);
      owners.set(message, nodes);
      for (const other of ids) {
        if (other !== id) send(other, { type: "tell", message });
      }
    }
    nodes.add(from);
    if (nodes.size > ids.length / 2 && !delivered.has(message)) {
      delivered.add(message);
      deliver(message);
    }
  }

  return {
    broadcast: ({ message }) => learn(message, id),
    tell: ({ message }, { src }) => learn(message, src),
  };
}

// fails: best-effort, hint: 1
import type { Handlers, Node } from "adrift-raft/node";

export default function tell({ id, ids, send }: Node, deliver: (message: string) => void): Handlers {
  const owners = new Map<string, Set<string>>();
  const delivered = new Set<string>();

  function learn(message: string, have: string[]) {
    const isNew = !owners.has(message);
    const nodes = new Set([id, ...(owners.get(message) ?? []), ...have]);
    owners.set(message, nodes);
    // If a majority has it already, one of those survives and tells everybody.
    if (isNew && have.length <= ids.length / 2) {
      for (const other of ids) {
        if (other !== id) send(other, { type: "tell", message, have: [...nodes] });
      }
    }
    if (nodes.size > ids.length / 2 && !delivered.has(message)) {
      delivered.add(message);
      deliver(message);
    }
  }

  return {
    broadcast: ({ message }) => learn(message, []),
    tell: ({ message, have }, { src }) => learn(message, have ?? [src]),
  };
}

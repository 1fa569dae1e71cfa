// fails: best-effort, hint: 1
import type { Handlers, Node } from "adrift-raft/node";

export default function tell({ id, ids, send }: Node, deliver: (message: string) => void): Handlers {
  // Texts can be long, so remember short keys instead.
  const owners = new Map<string, Set<string>>();
  const delivered = new Set<string>();
  let sent = 0;

  function learn(key: string, message: string, from: string) {
    if (delivered.has(key)) return;
    let nodes = owners.get(key);
    if (nodes === undefined) {
      nodes = new Set([id]);
      owners.set(key, nodes);
      for (const other of ids) {
        if (other !== id) send(other, { type: "tell", key, message });
      }
    }
    nodes.add(from);
    if (nodes.size > ids.length / 2) {
      owners.delete(key);
      delivered.add(key);
      deliver(message);
    }
  }

  return {
    broadcast: ({ message }) => learn(id + ++sent, message, id),
    tell: ({ key, message }, { src }) => learn(key, message, src),
  };
}

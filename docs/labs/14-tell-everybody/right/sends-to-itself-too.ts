import type { Handlers, Node } from "adrift-raft/node";

const copies: Record<string, number> = {};
const forwarded: string[] = [];

export default function tell(node: Node, deliver: (message: string) => void): Handlers {
  function forward(message: string) {
    if (forwarded.includes(message)) return;
    forwarded.push(message);
    for (const id of node.ids) node.send(id, { type: "tell", message });
  }
  return {
    broadcast: ({ message }) => forward(message),
    tell({ message }) {
      forward(message);
      copies[message] = (copies[message] ?? 0) + 1;
      if (copies[message] === Math.floor(node.ids.length / 2) + 1) deliver(message);
    },
  };
}

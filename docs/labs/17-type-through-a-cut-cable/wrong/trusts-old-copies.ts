// fails: counter, hint: trusts-old-copies
import type { Counter, Node } from "adrift-raft/labs";

export function counter({ id }: Node): Counter {
  const clicks: { [node: string]: number } = { [id]: 0 };
  return {
    add() {
      clicks[id] = (clicks[id] ?? 0) + 1;
    },
    value: () => Object.values(clicks).reduce((sum, each) => sum + each, 0),
    state: () => clicks,
    merge(other: { [node: string]: number }) {
      for (const [node, count] of Object.entries(other)) if (node !== id) clicks[node] = count;
    },
  };
}

// fails: list, hint: 1
import type { List, Node } from "adrift-raft/labs";

export { counter } from "../answer/copies.ts";

export function list({ random }: Node): List {
  const added = new Map<number, string>();
  const removed = new Set<number>();
  const present = () => [...added].filter(([number]) => !removed.has(number));
  return {
    add(item) {
      added.set(random(), item);
    },
    remove(item) {
      for (const [number] of present()) removed.add(number);
    },
    value: () => [...new Set(present().map(([, item]) => item))],
    state: () => ({ added: [...added], removed: [...removed] }),
    merge(other: { added: [number, string][]; removed: number[] }) {
      for (const [number, item] of other.added) added.set(number, item);
      for (const number of other.removed) removed.add(number);
    },
  };
}

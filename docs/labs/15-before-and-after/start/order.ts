import type { Clock, Counts, Letter, Node } from "adrift-raft/labs";

/**
 * 1. A clock that shows one number. If one event leads to another, its
 * number must be smaller.
 */
export function lamport(node: Node): Clock<number> {
  return {
    tick: () => node.nowMs,
    receive: () => node.nowMs,
  };
}

/**
 * 2. A clock that shows one number for each node, and with them exactly
 * which events lead to this one.
 */
export function vector({ id }: Node): Clock<Counts> {
  const counts: Counts = {};
  const tick = () => {
    counts[id] = (counts[id] ?? 0) + 1;
    return { ...counts };
  };
  return { tick, receive: () => tick() };
}

/**
 * 3. No node may deliver an answer before its question. `tellAll` gives
 * a letter to `receive` on all nodes, also on this one.
 */
export function causal(
  node: Node,
  tellAll: (letter: Letter) => void,
  deliver: (message: string) => void,
) {
  return {
    broadcast(message: string) {
      tellAll({ message });
    },
    receive({ message }: Letter, from: string) {
      deliver(message);
    },
  };
}

import type { Clock, Counts, Letter, Node } from "adrift-raft/labs";

let time = 0;

export function lamport(): Clock<number> {
  const advance = (sent = 0) => {
    time = Math.max(sent, time) + 10;
    return time;
  };
  return { tick: () => advance(), receive: advance };
}

export function vector(node: Node): Clock<Counts> {
  let now: Counts = {};
  const advance = (sent: Counts) => {
    const countOf = (id: string) => Math.max(now[id] ?? 0, sent[id] ?? 0) + (id === node.id ? 1 : 0);
    now = Object.fromEntries(node.ids.map((id) => [id, countOf(id)]));
    return now;
  };
  return { tick: () => advance({}), receive: advance };
}

export function causal(node: Node, tellAll: (letter: Letter) => void, deliver: (message: string) => void) {
  const seen: Counts = {};
  const queue: [Counts, string, string][] = [];
  let sent = 0;
  function flush() {
    const place = queue.findIndex(([after, from]) =>
      node.ids.every((id) => (after[id] ?? 0) <= (seen[id] ?? 0) + (id === from ? 1 : 0)),
    );
    const [next] = place < 0 ? [] : queue.splice(place, 1);
    if (next === undefined) return;
    const [after, from, message] = next;
    seen[from] = after[from] ?? 0;
    deliver(message);
    flush();
  }
  return {
    broadcast: (message: string) => tellAll({ message, after: { ...seen, [node.id]: ++sent } }),
    receive({ message, after = {} }: Letter, from: string) {
      queue.push([after, from, message]);
      flush();
    },
  };
}

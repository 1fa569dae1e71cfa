// fails: uniform, hint: 1
import type { Handlers, Node } from "adrift-raft/node";

type Letter = { origin: string; number: number; message: string };

export default function tell({ id, ids, send }: Node, deliver: (message: string) => void): Handlers {
  const known = new Set<string>();
  // As in TCP, a node that has a letter is taken to have all earlier ones of its origin.
  const highest = new Map<string, number>();
  const highestAt = (node: string, { origin }: Letter) => highest.get(`${origin} ${node}`) ?? 0;
  let open: Letter[] = [];
  let count = 0;
  function learn(letter: Letter, from: string): void {
    for (const node of [id, from]) {
      highest.set(`${letter.origin} ${node}`, Math.max(highestAt(node, letter), letter.number));
    }
    if (!known.has(letter.message)) {
      known.add(letter.message);
      open.push(letter);
      for (const other of ids) if (other !== id) send(other, { type: "tell", letter });
    }
    open = open.filter((each) => {
      const isSafe = ids.filter((node) => highestAt(node, each) >= each.number).length > ids.length / 2;
      if (isSafe) deliver(each.message);
      return !isSafe;
    });
  }
  return {
    broadcast: ({ message }) => learn({ origin: id, number: ++count, message }, id),
    tell: ({ letter }, { src }) => learn(letter, src),
  };
}

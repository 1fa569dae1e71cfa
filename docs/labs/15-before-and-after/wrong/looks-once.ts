// fails: causal, hint: never-looks-again
import type { Clock, Counts, Letter, Node } from "adrift-raft/labs";

export function lamport(): Clock<number> {
  let time = 0;
  return {
    tick: () => ++time,
    receive(sent) {
      time = Math.max(time, sent) + 1;
      return time;
    },
  };
}

export function vector({ id }: Node): Clock<Counts> {
  const counts: Counts = {};
  const tick = () => {
    counts[id] = (counts[id] ?? 0) + 1;
    return { ...counts };
  };
  return {
    tick,
    receive(sent) {
      for (const [node, count] of Object.entries(sent)) counts[node] = Math.max(counts[node] ?? 0, count);
      return tick();
    },
  };
}

export function causal(_node: Node, tellAll: (letter: Letter) => void, deliver: (message: string) => void) {
  const delivered: Counts = {};
  let waiting: { letter: Letter; from: string }[] = [];
  const isReady = ({ letter }: { letter: Letter }) =>
    Object.entries(letter.after ?? {}).every(([node, count]) => (delivered[node] ?? 0) >= count);

  return {
    broadcast(message: string) {
      tellAll({ message, after: { ...delivered } });
    },
    receive(letter: Letter, from: string) {
      waiting.push({ letter, from });
      for (const next of [{ letter, from }, ...waiting]) {
        if (!isReady(next) || !waiting.some((each) => each.letter === next.letter)) continue;
        waiting = waiting.filter((each) => each.letter !== next.letter);
        delivered[next.from] = (delivered[next.from] ?? 0) + 1;
        deliver(next.letter.message);
      }
    },
  };
}

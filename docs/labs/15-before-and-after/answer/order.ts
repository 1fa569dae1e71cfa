import type { Clock, Counts, Letter, Node } from "adrift-raft/labs";

/**
 * Count events. What you receive has happened before, so your number
 * must be larger.
 */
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

/** Count the events of each node separately. */
export function vector({ id }: Node): Clock<Counts> {
  const counts: Counts = {};
  const tick = () => {
    counts[id] = (counts[id] ?? 0) + 1;
    return { ...counts };
  };
  return {
    tick,
    receive(sent) {
      for (const [node, count] of Object.entries(sent)) {
        counts[node] = Math.max(counts[node] ?? 0, count);
      }
      return tick();
    },
  };
}

/**
 * Send with each letter how many you have delivered from each node. The
 * receiver waits until it has delivered those.
 */
export function causal(
  _node: Node,
  tellAll: (letter: Letter) => void,
  deliver: (message: string) => void,
) {
  const delivered: Counts = {};
  let waiting: { letter: Letter; from: string }[] = [];
  const isReady = ({ letter }: { letter: Letter }) =>
    Object.entries(letter.after ?? {}).every(
      ([node, count]) => (delivered[node] ?? 0) >= count,
    );

  return {
    broadcast(message: string) {
      tellAll({ message, after: { ...delivered } });
    },
    receive(letter: Letter, from: string) {
      waiting.push({ letter, from });
      for (
        let next = waiting.find(isReady);
        next !== undefined;
        next = waiting.find(isReady)
      ) {
        waiting = waiting.filter((each) => each !== next);
        delivered[next.from] = (delivered[next.from] ?? 0) + 1;
        deliver(next.letter.message);
      }
    },
  };
}

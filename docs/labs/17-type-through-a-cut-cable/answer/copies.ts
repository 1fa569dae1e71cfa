import type { Counter, List, Node, Text } from "adrift-raft/labs";

/**
 * Each node counts only its own clicks. Of two counts for the same
 * node, the larger one is newer.
 */
export function counter({ id }: Node): Counter {
  const clicks: { [node: string]: number } = { [id]: 0 };
  return {
    add() {
      clicks[id] = (clicks[id] ?? 0) + 1;
    },
    value: () =>
      Object.values(clicks).reduce((sum, each) => sum + each, 0),
    state: () => clicks,
    merge(other: { [node: string]: number }) {
      for (const [node, count] of Object.entries(other)) {
        clicks[node] = Math.max(clicks[node] ?? 0, count);
      }
    },
  };
}

/**
 * Each add has a number of its own. A remove strikes out the numbers
 * that it sees, and no others.
 */
export function list({ random }: Node): List {
  const added = new Map<number, string>();
  const removed = new Set<number>();
  const present = () =>
    [...added].filter(([number]) => !removed.has(number));
  return {
    add(item) {
      added.set(random(), item);
    },
    remove(item) {
      for (const [number, each] of present()) {
        if (each === item) removed.add(number);
      }
    },
    value: () => [...new Set(present().map(([, item]) => item))],
    state: () => ({ added: [...added], removed: [...removed] }),
    merge(other: { added: [number, string][]; removed: number[] }) {
      for (const [number, item] of other.added) added.set(number, item);
      for (const number of other.removed) removed.add(number);
    },
  };
}

/**
 * Like the list, but the number of a letter is also its place: between
 * those of its neighbours.
 */
export function text({ random }: Node): Text {
  const added = new Map<number, string>();
  const removed = new Set<number>();
  const present = () =>
    [...added]
      .filter(([place]) => !removed.has(place))
      .sort(([one], [other]) => one - other);
  return {
    insert(position, letter) {
      const [before = 0] = present()[position - 1] ?? [];
      const [after = before + 1] = present()[position] ?? [];
      added.set(before + (after - before) * random(), letter);
    },
    remove(position) {
      const [place] = present()[position] ?? [];
      if (place !== undefined) removed.add(place);
    },
    value: () =>
      present()
        .map(([, letter]) => letter)
        .join(""),
    state: () => ({ added: [...added], removed: [...removed] }),
    merge(other: { added: [number, string][]; removed: number[] }) {
      for (const [place, letter] of other.added) {
        added.set(place, letter);
      }
      for (const place of other.removed) removed.add(place);
    },
  };
}

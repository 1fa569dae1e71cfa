// fails: list, hint: revives-a-removed-add
import type { List, Node } from "adrift-raft/labs";

export { counter } from "../answer/copies.ts";

type Add = { item: string; by: string; count: number };
type State = { adds: Add[]; seen: Record<string, number> };

/** An add that a node has seen, but lacks, was removed. This forgets to ask that about an item that is on both lists. */
export function list({ id }: Node): List {
  const own: State = { adds: [], seen: {} };
  const keyOf = ({ by, count }: Add) => `${by} ${count}`;
  const survives = (add: Add, { adds, seen }: State) =>
    add.count > (seen[add.by] ?? 0) || adds.some(({ item }) => item === add.item);
  const without = (item: string) => own.adds.filter((add) => add.item !== item);
  return {
    add(item) {
      const count = (own.seen[id] ?? 0) + 1;
      own.seen[id] = count;
      own.adds = [...without(item), { item, by: id, count }];
    },
    remove(item) {
      own.adds = without(item);
    },
    value: () => [...new Set(own.adds.map(({ item }) => item))],
    state: () => own,
    merge(other: State) {
      const all = [
        ...own.adds.filter((add) => survives(add, other)),
        ...other.adds.filter((add) => survives(add, own)),
      ];
      own.adds = [...new Map(all.map((add) => [keyOf(add), add])).values()];
      for (const [by, count] of Object.entries(other.seen)) own.seen[by] = Math.max(own.seen[by] ?? 0, count);
    },
  };
}

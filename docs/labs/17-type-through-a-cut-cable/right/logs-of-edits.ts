import type { Counter, List, Node, Text } from "adrift-raft/labs";

/** A set of edits that only grows. An edit's name is larger than those of all edits that its node had. */
function journal<Edit>(node: Node) {
  const edits: Record<string, Edit> = {};
  return {
    edits,
    note(edit: Edit) {
      edits[`${String(Object.keys(edits).length).padStart(6, "0")} ${node.id}`] = edit;
    },
    state: () => edits,
    merge: (other: Record<string, Edit>) => void Object.assign(edits, other),
  };
}

export function counter(node: Node): Counter {
  const { edits, note, state, merge } = journal<1>(node);
  return { add: () => note(1), value: () => Object.keys(edits).length, state, merge };
}

export function list(node: Node): List {
  const { edits, note, state, merge } = journal<{ item: string; removes?: string[] }>(node);
  const isRemoved = (name: string) => Object.values(edits).some(({ removes }) => removes?.includes(name));
  const adds = () => Object.entries(edits).filter(([name, { removes }]) => !removes && !isRemoved(name));
  return {
    add: (item) => note({ item }),
    remove: (item) => note({ item, removes: adds().flatMap(([name, add]) => (add.item === item ? [name] : [])) }),
    value: () => [...new Set(adds().map(([, { item }]) => item))].sort(),
    state,
    merge,
  };
}

export function text(node: Node): Text {
  const { edits, note, state, merge } = journal<{ letter?: string; follows?: string; removes?: string }>(node);
  const after = (name: string): string[] =>
    Object.keys(edits)
      .filter((each) => edits[each]?.follows === name)
      .sort()
      .reverse()
      .flatMap((each) => [each, ...after(each)]);
  const visible = () => after("start").filter((name) => !Object.values(edits).some(({ removes }) => removes === name));
  return {
    insert: (position, letter) => note({ letter, follows: visible()[position - 1] ?? "start" }),
    remove: (position) => note({ removes: visible()[position] ?? "" }),
    value: () =>
      visible()
        .map((name) => edits[name]?.letter)
        .join(""),
    state,
    merge,
  };
}

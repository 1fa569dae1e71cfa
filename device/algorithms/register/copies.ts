/** Copies of values on all nodes. Each read and each write uses a majority of them. */

import type { Json } from "../../json.ts";
import type { Handlers, Node } from "../../node/index.ts";
import { createMajority } from "./majority.ts";

/** A value with its version. The higher number is newer; `writer` breaks ties. */
export type Copy = { readonly number: number; readonly writer: string; readonly value: Json };

/** One node's access to all copies. */
export type Copies = {
  /** Asks a majority for the newest copy that it has. */
  readonly newest: (key: string, then: (copy: Copy) => void) => void;
  /** Stores this copy on a majority. A node that has a newer copy keeps its own. */
  readonly store: (key: string, copy: Copy, then: () => void) => void;
  /** Stores this value on a majority, with a new version. */
  readonly write: (key: string, value: Json, then: () => void) => void;
  readonly handlers: Handlers;
};

/** Stores this node's copies, so that they survive a crash. */
export function createCopies(node: Node): Copies {
  const copies = new Map<string, Copy>((node.saved as readonly [string, Copy][] | null) ?? []);
  const { ask, handlers } = createMajority(node, ({ key, copy }: { key: string; copy: Copy | null }): Copy => {
    const own = copies.get(key) ?? nothing;
    if (copy === null || !isNewer(copy, own)) return own;
    copies.set(key, copy);
    node.save([...copies]);
    return copy;
  });

  const newest: Copies["newest"] = (key, then) => {
    ask({ key, copy: null }, (answers) => then(answers.reduce((one, other) => (isNewer(other, one) ? other : one))));
  };
  const store: Copies["store"] = (key, copy, then) => ask({ key, copy }, then);

  return {
    newest,
    store,
    write(key, value, then) {
      // Concurrent writes on one node can get the same number, so the node's name alone cannot break the tie.
      const writer = `${node.id}/${node.random()}`;
      newest(key, ({ number }) => store(key, { number: number + 1, writer, value }, then));
    },
    handlers,
  };
}

const nothing: Copy = { number: 0, writer: "", value: null };

function isNewer(one: Copy, other: Copy): boolean {
  return one.number === other.number ? one.writer > other.writer : one.number > other.number;
}

/** Arranges the nodes of a tree in rows. */

import { appendTo } from "../../../../../device/lists.ts";
import type { ShownNode } from "../../../../../sim/services/coordination/events.ts";

export type TreeRow = ShownNode & {
  readonly path: string;
  /** The path relative to the parent row. */
  readonly name: string;
  readonly depth: number;
};

const kindLengthMax = 6;
const reserved = "/zookeeper";

/** Each node follows its parent. An empty node with a single child shares the child's row. */
export function treeRows(changed: ReadonlyMap<string, ShownNode>): readonly TreeRow[] {
  const nodes = new Map(changed);
  // This node exists from the start, so no event shows it.
  if ([...nodes.keys()].some((path) => path.startsWith(`${reserved}/`))) nodes.set(reserved, { data: "", owner: null });
  const children = new Map<string, string[]>();
  for (const path of nodes.keys()) {
    const parent = path.slice(0, path.lastIndexOf("/"));
    appendTo(children, parent, path);
  }
  const rows: TreeRow[] = [];
  const add = (path: string, parent: string, depth: number): void => {
    const below = (children.get(path) ?? []).toSorted(byNumber);
    const node = nodes.get(path);
    const [only, ...others] = below;
    if (only !== undefined && others.length === 0 && node?.data === "" && children.has(only)) {
      add(only, parent, depth);
      return;
    }
    if (node !== undefined) rows.push({ ...node, path, name: shortName(path.slice(parent.length)), depth });
    for (const child of below) add(child, `${path}/`, depth + 1);
  };
  for (const path of (children.get("") ?? []).toSorted(byNumber)) add(path, "", 0);
  return rows;
}

/** Shortens names that end in ten digits: `item-…0012`. Long prefixes, as of lock contenders, are dropped: `…0012`. */
export function shortName(name: string): string {
  const [, kind = "", number] = /^(.*?)(\d{10})$/.exec(name) ?? [];
  if (number === undefined) return name;
  return `${kind.length > kindLengthMax ? "" : kind}…${String(Number(number)).padStart(4, "0")}`;
}

/** Contenders are sorted by the numbers at the end of their names, others by name. */
export function byNumber(one: string, other: string): number {
  const [first, second] = [one, other].map((path) => /\d{10}$/.exec(path)?.[0] ?? path);
  return (first ?? "") < (second ?? "") ? -1 : 1;
}

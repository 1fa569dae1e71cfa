/**
 * Quotas, stored where ZooKeeper's clients expect them: `/zookeeper/quota/PATH/zookeeper_limits` has the limits for a
 * subtree, and `zookeeper_stats` next to it has the current usage. Exceeding a quota only causes a warning.
 */

import { dataLengthOf, type NodeData } from "./node.ts";
import type { Nodes } from "./nodes.ts";
import { ancestorsOf, childOf } from "./paths.ts";

const root = "/zookeeper/quota";
const limitsName = "/zookeeper_limits";
const statsName = "/zookeeper_stats";

/** Tracks the current usage of all quotas. */
export class Quotas {
  readonly #nodes: Nodes;

  constructor(nodes: Nodes) {
    this.#nodes = nodes;
  }

  /**
   * Call after a node was created, changed or deleted, with the difference in nodes and bytes. Returns the path whose
   * quota is exceeded now, or `null`.
   */
  changed(path: string, count: number, bytes: number): string | null {
    if (this.#nodes.childrenOf(root).size === 0) return null;
    if (path.startsWith(`${root}/`)) {
      if (count === 1 && path.endsWith(statsName)) this.#begin(path.slice(root.length, -statsName.length));
      return null;
    }
    const owner = this.#ownerOf(path);
    if (owner === null) return null;
    const present = this.#read(owner + statsName);
    if (present === null) return null;
    const numbers = { count: present.count + count, bytes: present.bytes + bytes };
    this.#write(owner, numbers);
    const limits = this.#read(owner + limitsName) ?? unlimited;
    const isExceeded = isAbove(numbers.count, limits.count) || isAbove(numbers.bytes, limits.bytes);
    return isExceeded ? owner : null;
  }

  /** The nearest path with a quota, from the node upwards. */
  #ownerOf(path: string): string | null {
    for (const at of [path, ...ancestorsOf(path)]) {
      if (at !== "/" && this.#nodes.get(root + at + limitsName) !== undefined) return at;
    }
    return null;
  }

  /** Counts the nodes and bytes for a new quota. */
  #begin(owner: string): void {
    if (this.#nodes.get(root + owner + limitsName) === undefined) return;
    let count = 0;
    let bytes = 0;
    const waiting = [owner];
    for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
      const node = this.#nodes.get(path);
      if (node === undefined) continue;
      count += 1;
      bytes += dataLengthOf(node.data);
      for (const name of this.#nodes.childrenOf(path)) waiting.push(childOf(path, name));
    }
    this.#write(owner, { count, bytes });
  }

  #read(path: string): Numbers | null {
    const data = this.#nodes.get(root + path)?.data;
    return data === undefined ? null : numbersOf(data);
  }

  /** Updates the data but not the version or zxid, since no client made this change. */
  #write(owner: string, { count, bytes }: Numbers): void {
    const path = root + owner + statsName;
    const node = this.#nodes.get(path);
    if (node !== undefined) this.#nodes.put(path, { ...node, data: `count=${count},bytes=${bytes}` });
  }
}

type Numbers = { readonly count: number; readonly bytes: number };

const unlimited: Numbers = { count: -1, bytes: -1 };

function numbersOf(data: NodeData): Numbers {
  const [, count = "-1", bytes = "-1"] = /^count=(-?\d{1,15}),bytes=(-?\d{1,15})/.exec(String(data)) ?? [];
  return { count: Number(count), bytes: Number(bytes) };
}

function isAbove(number: number, limit: number): boolean {
  return limit >= 0 && number > limit;
}

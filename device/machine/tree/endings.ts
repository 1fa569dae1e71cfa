/** Finds the nodes whose lifetime has ended: empty containers, and nodes with a TTL or a lock-delay. */

import type { LeaderView } from "../machine.ts";
import type { TreeUpkeep } from "./command.ts";
import { indexOfZxid, type Lifetime, type TreeNode } from "./node.ts";
import type { Nodes } from "./nodes.ts";
import { parentOf } from "./paths.ts";
import type { TreeRules } from "./rules.ts";

/** The format of a command with `unchangedSince`. */
export const measuredFormat = 4;

/** The removals of one entry. */
export type Removals = Omit<TreeUpkeep, "expire">;

/** The endings of one tree. */
export class Endings {
  readonly #nodes: Nodes;
  readonly #rules: TreeRules;
  /** The position of the scan. Only the leader scans. */
  #scan: Iterator<string>;
  /** The tree's last change when the scan first met a lock-delay, which thus began no later. Not replicated. */
  readonly #delayedBy = new WeakMap<Lifetime, number>();

  constructor(nodes: Nodes, rules: TreeRules) {
    this.#nodes = nodes;
    this.#rules = rules;
    this.#scan = nodes.ending.values();
  }

  /** The nodes that the leader should remove now. Each call scans only a batch of nodes, since there may be a million. */
  find(timeMs: number, leader: LeaderView, lastZxid: number): Removals {
    const remove: string[] = [];
    let isTimed = false;
    for (let seen = 0, bytes = 0; seen < nodesPerScan && bytes < removalBytesMax; seen += 1) {
      const { done, value: path } = this.#scan.next();
      if (done === true) {
        this.#scan = this.#nodes.ending.values();
        break;
      }
      const node = this.#removable(path);
      if (node === null || !this.#hasLivedItsTime(path, node, timeMs, leader, lastZxid)) continue;
      remove.push(path);
      bytes += path.length;
      isTimed ||= node.lifetime.kind !== "container";
    }
    return isTimed ? { remove, unchangedSince: lastZxid } : { remove };
  }

  /** Whether a node that the leader's entry names is removed. Other entries may have changed it meanwhile. */
  confirms(path: string, { unchangedSince }: Removals, timeMs: number): boolean {
    const node = this.#removable(path);
    if (node === null) return false;
    return unchangedSince === undefined ? hasEndedByClocks(node, timeMs) : node.mzxid <= unchangedSince;
  }

  /** The node, if at most its time keeps it alive; otherwise `null`. */
  #removable(path: string): TreeNode | null {
    const node = this.#nodes.get(path);
    if (node === undefined || this.#nodes.childrenOf(path).size > 0) return null;
    const { kind } = node.lifetime;
    return kind === "ttl" || kind === "delayed" || (kind === "container" && node.childrenCreated > 0) ? node : null;
  }

  #hasLivedItsTime(path: string, node: TreeNode, timeMs: number, leader: LeaderView, lastZxid: number): boolean {
    const { lifetime } = node;
    if (lifetime.kind === "ttl") {
      return this.#rules.ageMs(leader.ageMs(indexOfZxid(node.mzxid)), timeMs - node.mtimeMs) > lifetime.ttlMs;
    }
    if (lifetime.kind !== "delayed") return true;
    const zxid = this.#delayedBy.get(lifetime) ?? lastZxid;
    this.#delayedBy.set(lifetime, zxid);
    return leader.ageMs(indexOfZxid(zxid)) >= (this.#nodes.get(parentOf(path))?.lockDelayMs ?? 0);
  }
}

/** The rule of entries without `unchangedSince`. */
function hasEndedByClocks({ lifetime, mtimeMs }: TreeNode, timeMs: number): boolean {
  if (lifetime.kind === "ttl") return timeMs - mtimeMs > lifetime.ttlMs;
  return lifetime.kind !== "delayed" || timeMs >= lifetime.untilMs;
}

/** The approximate size of the paths in one command of the upkeep. */
const removalBytesMax = 64 * 1_024;

/** How many nodes one scan examines: less than a millisecond's work. */
const nodesPerScan = 4_096;

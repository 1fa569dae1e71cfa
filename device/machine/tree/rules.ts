/** The rules of the tree, each a pure function, so that a mutant can replace one. */

import type { TreeNode } from "./node.ts";
import type { TreeSession } from "./sessions.ts";

/** The correct rules. */
export const treeRules = {
  /**
   * Only the client that opened a session, or was the last to take it over, may use it. Otherwise a late write by the
   * previous one could overwrite a newer one.
   */
  mayUse(session: TreeSession, client: string): boolean {
    return session.owner === client;
  },

  /** The number in the name of a sequential node. It is never used twice, even after deletions. */
  nextNumber(parent: TreeNode, _childCount: number): number {
    return parent.childrenCreated;
  },

  /** The ephemeral nodes that end with their session: all of them. */
  endingWith(ephemerals: readonly string[]): readonly string[] {
    return ephemerals;
  },

  /** Every board ends a session when the leader's entry lists it as expired. No board checks its own clock. */
  endsWhenNamed(_session: TreeSession): boolean {
    return true;
  },

  /** The age of a node's data is what the leader has measured. The wall clocks of two leaders may differ by weeks. */
  ageMs(measuredMs: number, _byWallClocksMs: number): number {
    return measuredMs;
  },

  /** Whether a failed multi undoes the operations before the one that failed. */
  undoesFailedMulti(): boolean {
    return true;
  },

  /** The number of children ever created, in a snapshot. */
  snapshotCounter(node: TreeNode): number {
    return node.childrenCreated;
  },
};

/** The set of rules that a tree uses. */
export type TreeRules = typeof treeRules;

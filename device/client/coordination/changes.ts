/** Watching the tree from a known change on. */

import { type Json, listOr, objectOr } from "../../json.ts";
import { briefly, type Recipe } from "./recipe.ts";
import { treeQuery } from "./tree-call.ts";

/** A change of a node. */
export type TreeChange = {
  /** The number of the change. It increases with every change, and contains the index of its log entry: 65,536 × index. */
  readonly zxid: number;
  readonly kind: "created" | "changed" | "deleted";
  readonly path: string;
};

/** Changes, complete up to `zxid`; or the cluster no longer has them all, but only those after `oldest`. */
export type NextChanges =
  { readonly zxid: number; readonly changes: readonly TreeChange[] } | { readonly oldest: number };

/** Returns the zxid of the latest change. */
export function* latestChange(): Recipe<number> {
  for (;;) {
    const answer = yield treeQuery({ op: "last" });
    if (answer.type === "ok" && typeof answer.result === "number") return answer.result;
    yield briefly;
  }
}

/** Waits for changes after the zxid `after` of the node `path` or of any node below it. */
export function* nextChanges(path: string, after: number): Recipe<NextChanges> {
  for (let seen = after; ;) {
    const answer = yield treeQuery({ op: "changes", path, after: seen }, "lease");
    const { zxid, changes = [], oldest } = objectOr(answer.type === "ok" ? answer.result : null);
    if (typeof oldest === "number") return { oldest };
    const found = listOr(changes).filter(isChange);
    if (typeof zxid === "number") {
      if (found.length > 0) return { zxid, changes: found };
      seen = Math.max(seen, zxid);
    }
    yield briefly;
  }
}

function isChange(value: Json): value is TreeChange {
  const { zxid, kind, path } = objectOr(value);
  return typeof zxid === "number" && typeof kind === "string" && typeof path === "string";
}

/** All changes of the cluster's tree, from the first board that applied each. */

import { appendTo, countLeading } from "../../../device/lists.ts";
import type { NodeChange } from "../../../device/machine/tree/index.ts";
import { parentOf } from "../../../device/machine/tree/index.ts";

/** The changes by node. */
export class TreeHistory {
  /** The zxid of the last change that any board has applied. */
  lastZxid = 0;
  /** The zxids of the changes that fire each kind of watch, by path. */
  readonly #changes = { data: new Map<string, number[]>(), child: new Map<string, number[]>() };

  add(zxid: number, { kind, path }: NodeChange): void {
    appendTo(this.#changes.data, path, zxid);
    if (kind === "changed") return;
    appendTo(this.#changes.child, parentOf(path), zxid);
    if (kind === "deleted") appendTo(this.#changes.child, path, zxid);
  }

  /** The first change after `zxid` that fires such a watch; `null` if there is none. */
  firstChange(kind: "data" | "child", path: string, zxid: number): number | null {
    const zxids = this.#changes[kind].get(path) ?? [];
    return zxids[countLeading(zxids, (each) => each <= zxid)] ?? null;
  }
}

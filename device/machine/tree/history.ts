/**
 * Recent node changes, for clients that watch from a known zxid. They are kept only in memory and are not part of the
 * replicated state, so some boards may have a longer history than others.
 */

import type { Json } from "../../json.ts";
import { isPermitted } from "./acl.ts";
import { noIdentities, permission } from "./node.ts";
import type { NodeChange } from "./operations.ts";

/** When this many changes are kept, or their paths have this many characters, the older half is removed. */
const changesMax = 65_536;
const pathsLengthMax = 64 * changesMax;

/** An answer has about this many changes. Those of one zxid are never separated. */
const changesPerAnswer = 1_000;

/** Whether a session's client or the leader has ended it. */
export type SessionEnd = "closed" | "expired";

type PastChange =
  | (Pick<NodeChange, "kind" | "path"> & { readonly zxid: number })
  | { readonly zxid: number; readonly kind: SessionEnd; readonly path: "/"; readonly session: number };

/** The latest changes of one board's tree. Its clients have no identities, so it omits nodes that need one to be read. */
export class ChangeHistory {
  #changes: PastChange[] = [];
  /** The total length of the paths in `#changes`. */
  #pathsLength = 0;
  /** The history is complete after this zxid. */
  #completeAfter = 0;

  /** Call before `add` for the same zxid. */
  addSessionEnd(zxid: number, session: number, kind: SessionEnd): void {
    this.#changes.push({ zxid, kind, path: "/", session });
    this.#pathsLength += 1;
  }

  add(zxid: number, changes: readonly NodeChange[]): void {
    const readable = changes.filter(({ acl }) => isPermitted(acl, permission.read, noIdentities));
    for (const { kind, path } of readable) {
      this.#changes.push({ zxid, kind, path });
      this.#pathsLength += path.length;
    }
    if (this.#changes.length < changesMax && this.#pathsLength < pathsLengthMax) return;
    const removed = this.#changes.splice(0, Math.ceil(this.#changes.length / 2));
    for (const { path } of removed) this.#pathsLength -= path.length;
    this.#completeAfter = removed.at(-1)?.zxid ?? this.#completeAfter;
  }

  /** The changes up to `zxid` are unknown, because a snapshot contains only their result. */
  startAfter(zxid: number): void {
    this.#changes = [];
    this.#pathsLength = 0;
    this.#completeAfter = zxid;
  }

  /**
   * Returns the changes to a node and its descendants after the zxid `after`, and the zxid up to which the list is
   * complete. `last` is the zxid of the last change. If some were already discarded, returns `{ oldest }`, the zxid
   * after which the history is complete.
   */
  since(after: number, path: string, last: number, withSessions = false): Json {
    if (after < this.#completeAfter) return { oldest: this.#completeAfter };
    const found: PastChange[] = [];
    const first = this.#changes.findLastIndex(({ zxid }) => zxid <= after) + 1;
    for (let at = first; at < this.#changes.length; at += 1) {
      const change = this.#changes[at];
      if (change === undefined || !isWithin(change.path, path)) continue;
      if ("session" in change && !withSessions) continue;
      const previous = found.at(-1)?.zxid ?? 0;
      if (found.length >= changesPerAnswer && change.zxid !== previous) return { zxid: previous, changes: found };
      found.push(change);
    }
    return { zxid: last, changes: found };
  }
}

function isWithin(path: string, top: string): boolean {
  return path === top || top === "/" || path.startsWith(`${top}/`);
}

/** The queries of the machine `tree`, for clients of our own protocol. A gateway reads the nodes directly. */

import { isCount, isList, type Json, objectOr } from "../../json.ts";

/** The length of the text in a preview of a node. */
export const previewLength = 60;

/** A query. */
export type TreeQuery =
  /**
   * Returns a node's data and metadata; `null` if there is no such node. A `preview` has only the beginning of text, no
   * other data, and the `owner` of the node's session.
   */
  | { readonly op: "get"; readonly path: string; readonly preview: boolean }
  /** Returns the names of a node's children, sorted; `null` if there is no such node. */
  | { readonly op: "list"; readonly path: string }
  /** Returns the zxid of the last change. */
  | { readonly op: "last" }
  /**
   * Returns the changes to a node and its descendants after the zxid `after`, as `{ zxid, changes }`: they are complete
   * up to `zxid`. Returns `{ oldest }` if this board no longer has them all, but only those after `oldest`.
   * With `sessions`, the end of a session counts as a change to `/`, of the kind `closed` or `expired`.
   */
  | { readonly op: "changes"; readonly path: string; readonly after: number; readonly sessions: boolean }
  /** Whether a node exists and was created by the change `czxid`: whether the holder of a lock still has it. */
  | { readonly op: "isHolder"; readonly path: string; readonly czxid: number }
  /**
   * Reports sessions from which the client has received messages, so that they do not expire. Returns those that have
   * ended or belong to another client. The leader must confirm it, so it needs the mode `linearizable`.
   */
  | { readonly op: "active"; readonly sessions: readonly number[] };

/** Parses a query. Returns what is wrong with it as a string. */
export function readTreeQuery(query: Json): TreeQuery | string {
  const { op, path, after, czxid, sessions, preview } = objectOr(query);
  switch (op) {
    case "get":
    case "list":
      if (typeof path !== "string") return `A query "${op}" needs "path".`;
      return op === "get" ? { op, path, preview: preview === true } : { op, path };
    case "last":
      return { op };
    case "changes":
      if (typeof path !== "string" || !isCount(after)) return 'A query "changes" needs "path" and "after".';
      return { op, path, after, sessions: sessions === true };
    case "isHolder":
      if (typeof path !== "string" || !isCount(czxid)) return 'A query "isHolder" needs "path" and "czxid".';
      return { op, path, czxid };
    case "active":
      if (!isList(sessions) || !sessions.every(isCount)) return 'A query "active" needs "sessions", a list of numbers.';
      return { op, sessions };
    default:
      return "The tree answers the queries get, list, last, changes, isHolder and active.";
  }
}

/** Checks what a client receives: the order of responses, states and events. */

import type { Asked, Message } from "../../../device/gateway/zookeeper/client-codec.ts";
import { eventType } from "../../../device/gateway/zookeeper/response.ts";
import type { TreeHistory } from "./tree-history.ts";

type Response = Extract<Message, { readonly kind: "response" }>;
type WatchEvent = Extract<Message, { readonly kind: "event" }>;

/** A watch of the client. It has seen all changes up to `sinceZxid`. */
type Watched = { readonly kind: "data" | "child"; readonly path: string; readonly sinceZxid: number };

/** Reports a broken invariant. `board` is the board that the client is connected to. */
export type Report = (invariant: string, board: string, detail: string) => void;

/** The checks of one client. */
export class ConnectionChecks {
  readonly #name: string;
  readonly #history: TreeHistory;
  readonly #report: Report;
  #board = "";
  /** The latest state that the client has seen, over all its connections and sessions. */
  #seenZxid = 0;
  /** Stock clients lose their watches with the connection. */
  readonly #watches = new Map<string, Watched>();
  /** By request: the last change when the client sent its `sync`. */
  readonly #syncs = new Map<number, number>();

  constructor(name: string, history: TreeHistory, report: Report) {
    this.#name = name;
    this.#history = history;
    this.#report = report;
  }

  /** The client opens a new connection. It has seen the changes up to `seenZxid`. */
  connects(board: string, seenZxid: number): void {
    this.#board = board;
    this.#seenZxid = seenZxid;
    this.#watches.clear();
    this.#syncs.clear();
  }

  /** The client sends a `sync`. */
  syncs(xid: number): void {
    this.#syncs.set(xid, this.#history.lastZxid);
  }

  event({ type, path }: WatchEvent): void {
    const isOfChildren = type === eventType.childrenChanged;
    const keys = isOfChildren ? [`child ${path}`] : [`data ${path}`];
    if (type === eventType.deleted) keys.push(`child ${path}`);
    const fired = keys.filter((key) => this.#watches.delete(key));
    if (fired.length === 0) this.#wrong("a watch fires once", `got an event of ${path}, which it does not watch`);
  }

  /** Checks the state that a response shows. */
  response({ zxid }: Response): void {
    if (zxid < this.#seenZxid) {
      this.#wrong(
        "no client sees an older state than before",
        "got an answer that is older than a change that it had already seen",
      );
    }
    this.#seenZxid = zxid;
    for (const { kind, path, sinceZxid } of this.#watches.values()) {
      const missed = this.#history.firstChange(kind, path, sinceZxid);
      if (missed === null || missed > zxid) continue;
      const detail = `can see that ${path} has changed, but its watch has not reported that yet`;
      this.#wrong("an event arrives before any response that shows its change", detail);
    }
  }

  /** Checks the response to a request, and notes the watch that it has set. */
  answered({ xid, zxid, error }: Response, request: { readonly xid: number; readonly asked: Asked } | undefined): void {
    if (request?.xid !== xid) {
      const due = request === undefined ? "none" : `that to request ${request.xid}`;
      this.#wrong("requests are answered in order", `got the answer to its request ${xid} while ${due} was due`);
      return;
    }
    const { asked } = request;
    const synced = this.#syncs.get(xid) ?? 0;
    if (zxid < synced)
      this.#wrong("after a sync a client sees all earlier changes", "misses a change from before its sync");
    this.#syncs.delete(xid);
    // Only `exists` also watches a node that does not exist.
    if (!("watch" in asked) || typeof asked.watch !== "boolean" || !asked.watch) return;
    if (error !== 0 && asked.type !== "exists") return;
    const kind = asked.type === "exists" || asked.type === "getData" ? "data" : "child";
    this.#watches.set(`${kind} ${asked.path}`, { kind, path: asked.path, sinceZxid: zxid });
  }

  #wrong(invariant: string, detail: string): void {
    this.#report(invariant, this.#board, `its client ${this.#name} ${detail}`);
  }
}

/** Follows the tree of real boards with the query behind `client.tree.watch`. After a gap, it reads all nodes again. */

import { type Json, listOr, objectOr } from "../../../../device/json.ts";
import { childOf, indexOfZxid } from "../../../../device/machine/tree/index.ts";
import type { ShownNode } from "../../../../sim/services/coordination/events.ts";
import { showNode } from "../../../../sim/services/coordination/tree-recorder.ts";
import { type Ask, askEach, type Progress } from "../poller.ts";
import type { Watching } from "../service.ts";
import type { CoordinationEvent } from "./state.ts";

/** A larger tree counts as lost. It is read again after a pause, since it may have shrunk. */
const nodesMax = 10_000;
const retryAfterUs = 30_000_000;

/** Stands for a node that was deleted before it could be read. */
const unread: ShownNode = { data: "", owner: null };

/** Emits the changes of nodes that need no password, and the ends of sessions. */
export function watchTree(watching: Watching<CoordinationEvent>): void {
  const watcher = new TreeWatcher(watching);
  void watching.poller.follow("tree", { op: "last" }, (last, ask) => watcher.read(Number(last), ask));
}

class TreeWatcher {
  readonly #watching: Watching<CoordinationEvent>;
  /** The nodes that exist according to the events so far. */
  readonly #paths = new Set<string>();
  /** The events are complete up to this change; `null` at the start, after a gap, and while the tree is lost. */
  #zxid: number | null = null;
  /** A lost tree is not read before this time. */
  #retryUs = 0;
  /** Of all events so far, in characters. */
  #length = 0;

  constructor(watching: Watching<CoordinationEvent>) {
    this.#watching = watching;
  }

  /** Advances toward the change `last`. Each step emits only after its last query, so a failed one can be repeated. */
  async read(last: number, ask: Ask): Promise<Progress> {
    if (this.#watching.nowUs() < this.#retryUs) return "again";
    if (this.#length > this.#watching.lengthMax) this.#lose(this.#zxid ?? last, Number.POSITIVE_INFINITY);
    else if (this.#zxid === null || this.#paths.size > nodesMax) await this.#readAll(last, ask);
    else await this.#readChanges(this.#zxid, ask);
    return this.#zxid !== null && this.#zxid >= last ? "done" : "again";
  }

  /** The nodes may be newer than `zxid`. The changes after it then repeat what they already show. */
  async #readAll(zxid: number, ask: Ask): Promise<void> {
    const nodes = await readTree(ask);
    if (nodes === null) return this.#lose(this.#zxid ?? zxid, retryAfterUs);
    const atUs = this.#watching.nowUs();
    for (const path of this.#paths) if (!nodes.has(path)) this.#emitNode(atUs, zxid, path, null);
    for (const [path, node] of nodes) {
      // The nodes that every tree has are shown only once they have changed.
      if (objectOr(node)["mzxid"] !== 0) this.#emitNode(atUs, zxid, path, shownNodeOf(node));
    }
    this.#zxid = zxid;
  }

  async #readChanges(after: number, ask: Ask): Promise<void> {
    const answer = objectOr(await ask("tree", { op: "changes", path: "/", after, sessions: true }));
    const changes = listOr(answer["changes"]).map(objectOr);
    const lastKinds = new Map(
      changes.filter((each) => !("session" in each)).map(({ path, kind }) => [String(path), kind]),
    );
    const existing = [...lastKinds.keys()].filter((path) => lastKinds.get(path) !== "deleted");
    const nodes = await readNodes(existing, ask);
    const atUs = this.#watching.nowUs();
    for (const { zxid, kind, path, session } of changes) {
      if (kind === "closed" || kind === "expired") {
        this.#emit({ atUs, kind: "session", session: Number(session), change: { type: kind } });
      } else {
        const node = kind === "deleted" ? null : shownNodeOf(nodes.get(String(path)));
        this.#emitNode(atUs, Number(zxid), String(path), node);
      }
    }
    // The answer has no zxid if the leader has discarded some of the changes.
    this.#zxid = typeof answer["zxid"] === "number" ? answer["zxid"] : null;
  }

  #lose(afterZxid: number, forUs: number): void {
    const atUs = this.#watching.nowUs();
    this.#emit({ atUs, kind: "treeLost", index: indexOfZxid(afterZxid) + 1 });
    this.#zxid = null;
    this.#retryUs = atUs + forUs;
  }

  #emitNode(atUs: number, zxid: number, path: string, node: ShownNode | null): void {
    if (node === null) this.#paths.delete(path);
    else this.#paths.add(path);
    this.#emit({ atUs, kind: "tree", index: indexOfZxid(zxid), path, node });
  }

  #emit(event: CoordinationEvent): void {
    this.#length += JSON.stringify(event).length;
    this.#watching.emit(event);
  }
}

/** All nodes by path, each parent before its children; `null` if there are too many. */
async function readTree(ask: Ask): Promise<ReadonlyMap<string, Json> | null> {
  const nodes = new Map<string, Json>();
  let count = 0;
  for (let level = ["/"]; level.length > 0;) {
    const parents: string[] = [];
    for (const [path, node] of await readNodes(level, ask)) {
      const children = Number(objectOr(node)["children"]);
      nodes.set(path, node);
      count += children;
      if (children > 0) parents.push(path);
    }
    if (count > nodesMax) return null;
    const lists = await askEach(parents, (path) => ask("tree", { op: "list", path }));
    level = [...lists].flatMap(([path, names]) => listOr(names).map((name) => childOf(path, String(name))));
  }
  return nodes;
}

function readNodes(paths: readonly string[], ask: Ask): Promise<ReadonlyMap<string, Json>> {
  return askEach(paths, (path) => ask("tree", { op: "get", path, preview: true }));
}

function shownNodeOf(node: Json | undefined): ShownNode {
  if (node === undefined) return unread;
  const { data = null, bytes, owner = null } = objectOr(node);
  return showNode(data, Number(bytes), owner === null ? null : String(owner));
}

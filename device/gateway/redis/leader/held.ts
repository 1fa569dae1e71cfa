/**
 * Decides when a reply is sent: the one difference between the two modes.
 *
 * In `majority` a reply waits until the machine has the batch that it shows. It also needs proof that this board still led
 * after the command had arrived. A batch that is sent later is such a proof, because of its fence. Otherwise the reply waits
 * for the next query of the leader's node, which many replies share.
 */

import type { Client, FinishedCall } from "../../../client/client.ts";
import { treeQuery } from "../../../client/coordination/tree-call.ts";
import { Queue } from "../../../client/queue.ts";
import { appendTo } from "../../../lists.ts";
import type { Candidate, Pending } from "../backend.ts";
import type { Execution } from "../observer.ts";
import type { Reply } from "../resp/index.ts";
import { type CacheCaller, Deferred } from "./caller.ts";
import type { Context } from "./context.ts";
import type { Copy } from "./copy.ts";

type Held = {
  readonly pending: Deferred;
  readonly reply: Reply;
  /** The batch that must be logged first; 0: none. */
  readonly batch: number;
  /** The number of changes by clients, up to its own. */
  readonly changes: number;
  readonly execution: Execution | null;
};

/** The replies of one leader that are not sent yet. Each is in one of the four collections. */
export class HeldReplies {
  readonly #context: Context;
  readonly #client: Client;
  readonly #node: Candidate;
  readonly #copy: Copy;
  /** Those that need the next query, and those that wait for the one in flight. */
  #unasked: Held[] = [];
  #asked: { readonly handle: number; readonly replies: readonly Held[] } | null = null;
  readonly #byBatch = new Map<number, Held[]>();
  /** In `best-effort`: those beyond `lagMax`, the oldest first. */
  readonly #lagging = new Queue<Held>();

  constructor(context: Context, client: Client, node: Candidate, copy: Copy) {
    this.#context = context;
    this.#client = client;
    this.#node = node;
    this.#copy = copy;
  }

  get isLagging(): boolean {
    return this.#lagging.size > 0;
  }

  /** Returns the reply to the copy's current command, or holds it. No entry of the batch `firstUnsent` has been sent. */
  pass(caller: CacheCaller, reply: Reply, firstUnsent: number, execution: Execution | null): Reply | Pending {
    const { rules, settings, observer } = this.#context;
    const { shown, logged, changes } = this.#copy;
    const batch = shown > logged && rules.waitsForLog(settings.mode) ? shown : 0;
    const mustAsk = shown < firstUnsent && rules.asksBeforeReading(settings.mode);
    const isLagging = settings.mode === "best-effort" && !this.#isWithinLag(changes);
    if (batch === 0 && !mustAsk && !isLagging) {
      if (execution !== null) observer?.released?.(execution);
      return reply;
    }
    const held = { pending: new Deferred(caller, false), reply, batch, changes, execution };
    if (isLagging) this.#lagging.add(held);
    else if (mustAsk) this.#unasked.push(held);
    else appendTo(this.#byBatch, batch, held);
    return held.pending;
  }

  /** Sends the next query, unless one is in flight. */
  ask(nowUs: number): void {
    if (this.#asked !== null || this.#unasked.length === 0) return;
    const { path, token } = this.#node;
    const handle = this.#client.submit(treeQuery({ op: "isHolder", path, czxid: token }), nowUs);
    this.#asked = { handle, replies: this.#unasked };
    this.#unasked = [];
  }

  /** Handles the outcome of a call. Returns `false` if the leader's node no longer exists. */
  finished({ handle, outcome }: FinishedCall): boolean {
    const asked = this.#asked;
    if (asked?.handle !== handle) return true;
    this.#asked = null;
    if (outcome.type !== "ok") {
      this.#unasked = [...asked.replies, ...this.#unasked];
      return true;
    }
    if (outcome.result !== true) return false;
    for (const held of asked.replies) {
      if (held.batch > this.#copy.logged) appendTo(this.#byBatch, held.batch, held);
      else this.#release(held);
    }
    return true;
  }

  /** Call after each batch that the machine has got. */
  logged(): void {
    const { logged } = this.#copy;
    for (const held of this.#byBatch.get(logged) ?? []) this.#release(held);
    this.#byBatch.delete(logged);
    for (
      let held = this.#lagging.first;
      held !== undefined && this.#isWithinLag(held.changes);
      held = this.#lagging.first
    ) {
      this.#lagging.removeFirst();
      this.#release(held);
    }
  }

  #isWithinLag(changes: number): boolean {
    return this.#context.rules.isWithinLag(changes, this.#copy.loggedChanges, this.#context.settings.lagMax);
  }

  #release({ pending, reply, execution }: Held): void {
    if (execution !== null && !pending.caller.isClosed) this.#context.observer?.released?.(execution);
    pending.settle(reply);
  }
}

/** Fetch: reads batches for consumers, and parks a request until it has enough. */

import { DeadlineHeap } from "../../../client/deadline-heap.ts";
import type { PartitionId } from "../../../partitions/index.ts";
import { errors } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { limits, parkedMsOf } from "../limits.ts";
import type { Context } from "./context.ts";
import { FetchPass, topicOf } from "./fetch-pass.ts";

type Fetch = {
  readonly request: OpenRequest<"fetch">;
  readonly deadlineUs: number;
  /** The partitions whose changes wake it. */
  readonly keys: readonly string[];
};

/** The open fetches of one board. A connection has at most one. */
export class Fetches {
  readonly #context: Context;
  readonly #hasRoom: () => boolean;
  readonly #byConnection = new Map<number, Fetch>();
  readonly #byPartition = new Map<string, Set<Fetch>>();
  /** By connection. Those of answered fetches stay until they are due, or too many. */
  readonly #deadlines = new DeadlineHeap();
  /** Those that need a new pass, in the order of their turns. One may still be in its previous pass. */
  readonly #due = new Set<Fetch>();
  /** The passes that have begun. A parked fetch has none, and so holds no batches. */
  readonly #passes = new Map<Fetch, FetchPass>();

  /** `hasRoom`: whether the board has memory for further responses. */
  constructor(context: Context, hasRoom: () => boolean) {
    this.#context = context;
    this.#hasRoom = hasRoom;
  }

  add(request: OpenRequest<"fetch">): void {
    const { body, connection } = request;
    // Every response names the session 0, which means that there is none.
    if (body.sessionEpoch > 0) {
      request.respond({ error: errors.fetchSessionIdNotFound, topics: [] });
      return;
    }
    const keys = body.topics.flatMap((wanted) => {
      const topic = topicOf(this.#context, request, wanted)?.id ?? -1;
      return wanted.partitions.map(({ partition }) => keyOf({ topic, partition }));
    });
    const fetch = { request, keys, deadlineUs: this.#context.nowUs + 1_000 * parkedMsOf(body.maxWaitMs) };
    for (const key of keys) this.#byPartition.set(key, (this.#byPartition.get(key) ?? new Set()).add(fetch));
    this.#byConnection.set(connection.id, fetch);
    this.#due.add(fetch);
    this.#deadlines.add({ atUs: fetch.deadlineUs, request: connection.id });
    if (this.#deadlines.size > 2 * this.#byConnection.size + 64) {
      this.#deadlines.keep(({ atUs, request: id }) => this.#byConnection.get(id)?.deadlineUs === atUs);
    }
  }

  /** Wakes the fetches of a partition. */
  changed(at: PartitionId): void {
    for (const fetch of this.#byPartition.get(keyOf(at)) ?? []) this.#due.add(fetch);
  }

  disconnected(connection: number): void {
    const fetch = this.#byConnection.get(connection);
    if (fetch !== undefined) this.#remove(fetch);
  }

  /** 0 if `run` has something to do now. */
  nextWakeUs(): number {
    for (const pass of this.#passes.values()) if (!pass.isWaiting) return 0;
    return this.#nextDue() === undefined ? (this.#deadlines.first?.atUs ?? Number.POSITIVE_INFINITY) : 0;
  }

  /** Continues the passes whose reads have ended, and begins new ones: one, and more while the board has time. */
  run(): void {
    const { nowUs, host } = this.#context;
    for (let next = this.#deadlines.first; next !== undefined && next.atUs <= nowUs; next = this.#deadlines.first) {
      this.#deadlines.removeFirst();
      const fetch = this.#byConnection.get(next.request);
      if (fetch?.deadlineUs === next.atUs) this.#due.add(fetch);
    }
    for (const [fetch, pass] of this.#passes) {
      if (pass.isWaiting) continue;
      this.#advance(fetch, pass);
      if (!host.hasTime()) return;
    }
    for (let fetch = this.#nextDue(); fetch !== undefined; fetch = host.hasTime() ? this.#nextDue() : undefined) {
      const pass = new FetchPass(this.#context, fetch.request);
      this.#due.delete(fetch);
      this.#passes.set(fetch, pass);
      this.#advance(fetch, pass);
    }
  }

  #nextDue(): Fetch | undefined {
    if (this.#passes.size >= limits.readingFetches || !this.#hasRoom()) return undefined;
    for (const fetch of this.#due) if (!this.#passes.has(fetch)) return fetch;
    return undefined;
  }

  #advance(fetch: Fetch, pass: FetchPass): void {
    if (!pass.advance()) return;
    this.#passes.delete(fetch);
    if (!pass.isEnough && this.#context.nowUs < fetch.deadlineUs) return;
    this.#remove(fetch);
    fetch.request.respond(pass.response());
  }

  #remove(fetch: Fetch): void {
    this.#byConnection.delete(fetch.request.connection.id);
    this.#due.delete(fetch);
    this.#passes.delete(fetch);
    for (const key of fetch.keys) {
      const others = this.#byPartition.get(key);
      others?.delete(fetch);
      if (others?.size === 0) this.#byPartition.delete(key);
    }
  }
}

function keyOf({ topic, partition }: PartitionId): string {
  return `${topic} ${partition}`;
}

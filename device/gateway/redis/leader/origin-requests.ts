/**
 * The work of `FETCH`: one request to the origin for each missing key, shared by all clients that ask meanwhile.
 *
 * Applications change the origin and then write or delete the key. The origin may have answered before that, so a write
 * outdates the running work, even if the key is absent and the write changes nothing.
 */

import type { HttpGet, HttpResult } from "../../gateway.ts";
import type { Pending } from "../backend.ts";
import { type ErrorReply, error, type Request, textOf, valueBytesMax } from "../resp/index.ts";
import { type CacheCaller, Deferred } from "./caller.ts";
import type { Context } from "./context.ts";
import { nameOf } from "./watches.ts";

/** The work for one key, and the commands that wait for it. */
export type OriginRequest = {
  readonly id: number;
  readonly database: number;
  readonly key: string;
  readonly waiting: { readonly pending: Deferred; readonly request: Request }[];
  /** From this time on, its result is not kept and no further command joins it. Infinite until a write lowers it. */
  outdatedAtMs: number;
};

/** Starts a request to the origin, and returns its id. */
export type StartGet = (request: Omit<HttpGet, "id">) => number;

/** The work under one token, or with the token 0 between leaders. */
export class OriginRequests {
  readonly #context: Context;
  readonly #token: number;
  readonly #startGet: StartGet;
  /** The latest work of each key, and all that is running. */
  readonly #byName = new Map<string, OriginRequest>();
  readonly #byId = new Map<number, OriginRequest>();

  constructor(context: Context, token: number, startGet: StartGet) {
    this.#context = context;
    this.#token = token;
    this.#startGet = startGet;
  }

  get isIdle(): boolean {
    return this.#byName.size === 0;
  }

  /** Makes a command wait for the work for a key, which begins unless it is under way and still valid. */
  join(caller: CacheCaller, key: string, request: Request, nowMs: number): Pending | ErrorReply {
    const { origin } = this.#context.settings;
    if (origin === null)
      return error("ERR FETCH needs an origin: set `origin` under `redis` in the bench or in board.yaml");
    const { database } = caller;
    let work = this.#byName.get(nameOf(database, key));
    if (work === undefined || work.outdatedAtMs <= nowMs) {
      if (work !== undefined) this.#close(work);
      const id = this.#startGet({ origin, path: key, bytesMax: valueBytesMax });
      work = { id, database, key, waiting: [], outdatedAtMs: Number.POSITIVE_INFINITY };
      this.#byName.set(nameOf(database, key), work);
      this.#byId.set(work.id, work);
      this.#context.observer?.worked?.(this.#token, database, key, "started");
    }
    const pending = new Deferred(caller, true);
    work.waiting.push({ pending, request });
    return pending;
  }

  get(id: number): OriginRequest | undefined {
    return this.#byId.get(id);
  }

  /** Outdates the work for a key, or with `null` for all keys of a database: by default at once. */
  outdate(database: number, key: string | null, atMs = 0): void {
    if (this.isIdle || !this.#context.rules.outdatesWork()) return;
    for (const work of key === null ? this.#byName.values() : [this.#byName.get(nameOf(database, key))]) {
      if (work?.database === database) work.outdatedAtMs = Math.min(work.outdatedAtMs, atMs);
    }
  }

  /** From now on, a further `FETCH` of the missing key begins new work. */
  end(work: OriginRequest): void {
    this.#byId.delete(work.id);
    if (this.#byName.get(nameOf(work.database, work.key)) === work) this.#close(work);
  }

  #close({ database, key }: OriginRequest): void {
    this.#byName.delete(nameOf(database, key));
    this.#context.observer?.worked?.(this.#token, database, key, "ended");
  }
}

/** The reply for the result of a work. */
export function replyOf(result: HttpResult): string | null | ErrorReply {
  if (result.kind === "failed") return error(`ERR the origin failed: ${result.reason}`);
  return result.kind === "ok" ? textOf(result.body) : null;
}

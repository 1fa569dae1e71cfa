/**
 * The work of `FETCH`: one request to the origin for each missing key, shared by all clients that ask meanwhile.
 *
 * Applications change the origin and then write or delete the key. The origin may have answered before that, so a write
 * outdates the running request, even if the key is absent and the write changes nothing.
 */

import type { HttpGet, HttpResult } from "../../gateway.ts";
import type { Pending } from "../backend.ts";
import { type ErrorReply, error, type Request, textOf, valueBytesMax } from "../resp/index.ts";
import { type CacheCaller, Deferred } from "./caller.ts";
import type { Context } from "./context.ts";
import { nameOf } from "./watches.ts";

/** The request to the origin for one key, and the commands that wait for it. */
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

/** The requests under one token, or with the token 0 between leaders. */
export class OriginRequests {
  readonly #context: Context;
  readonly #token: number;
  readonly #startGet: StartGet;
  /** The latest request for each key, and all that are running. */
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

  /** Makes a command wait for the origin. Starts a request unless one for the key is running and still valid. */
  join(caller: CacheCaller, key: string, request: Request, nowMs: number): Pending | ErrorReply {
    const { origin } = this.#context.settings;
    if (origin === null)
      return error("ERR FETCH needs an origin: set `origin` under `redis` in the bench or in board.yaml");
    const { database } = caller;
    let running = this.#byName.get(nameOf(database, key));
    if (running === undefined || running.outdatedAtMs <= nowMs) {
      if (running !== undefined) this.#close(running);
      const id = this.#startGet({ origin, path: key, bytesMax: valueBytesMax });
      running = { id, database, key, waiting: [], outdatedAtMs: Number.POSITIVE_INFINITY };
      this.#byName.set(nameOf(database, key), running);
      this.#byId.set(running.id, running);
      this.#context.observer?.originRequested?.(this.#token, database, key, "started");
    }
    const pending = new Deferred(caller, true);
    running.waiting.push({ pending, request });
    return pending;
  }

  get(id: number): OriginRequest | undefined {
    return this.#byId.get(id);
  }

  /** Outdates the request for a key, or with `null` for all keys of a database: by default at once. */
  outdate(database: number, key: string | null, atMs = 0): void {
    if (this.isIdle || !this.#context.rules.outdatesOriginRequest()) return;
    for (const running of key === null ? this.#byName.values() : [this.#byName.get(nameOf(database, key))]) {
      if (running?.database === database) running.outdatedAtMs = Math.min(running.outdatedAtMs, atMs);
    }
  }

  /** From now on, a further `FETCH` of the missing key starts a new request. */
  end(running: OriginRequest): void {
    this.#byId.delete(running.id);
    if (this.#byName.get(nameOf(running.database, running.key)) === running) this.#close(running);
  }

  #close({ database, key }: OriginRequest): void {
    this.#byName.delete(nameOf(database, key));
    this.#context.observer?.originRequested?.(this.#token, database, key, "ended");
  }
}

/** The reply for the origin's answer. */
export function replyOf(result: HttpResult): string | null | ErrorReply {
  if (result.kind === "failed") return error(`ERR the origin failed: ${result.reason}`);
  return result.kind === "ok" ? textOf(result.body) : null;
}

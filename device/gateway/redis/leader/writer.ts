/** Writes the leader's batches to the log. One entry is in flight at a time, while the open batch collects changes. */

import type { Call, Client, FinishedCall } from "../../../client/client.ts";
import { type CacheEntry, outOfOrder, type Part, pack } from "../../../machine/cache/index.ts";
import type { Candidate } from "../backend.ts";
import type { Clock } from "./clock.ts";
import type { Context } from "./context.ts";
import type { Copy } from "./copy.ts";

/** An entry ends with the operation that reaches this length, which keeps most within the 256 KiB of an append. */
const entryLength = 200_000;

type Flight = {
  readonly entry: CacheEntry;
  readonly sentUs: number;
  /** The call that waits for the answer; `null` if the entry must be sent again. */
  handle: number | null;
  /** When this board learned that the log has the entry. */
  committedUs: number;
};

/** The entries of one token. */
export class Writer {
  readonly #context: Context;
  readonly #client: Client;
  readonly #node: Candidate;
  readonly #copy: Copy;
  readonly #clock: Clock;
  /** The unsent parts of the oldest sealed batch; `null` until its first entry is sent. */
  #parts: Iterator<Part, void> | null = null;
  #flight: Flight | null = null;
  /** The token and the number of the last entry that the machine should have. */
  #last: { readonly token: number; readonly number: number };

  constructor(context: Context, client: Client, node: Candidate, copy: Copy, clock: Clock) {
    this.#context = context;
    this.#client = client;
    this.#node = node;
    this.#copy = copy;
    this.#clock = clock;
    const { machine } = copy;
    this.#last = { token: machine.token, number: machine.numberOf(machine.token) };
  }

  get isIdle(): boolean {
    return this.#flight === null && this.#copy.sealed.size === 0;
  }

  /** The oldest batch of which no entry has been sent. */
  get firstUnsent(): number {
    return this.#copy.logged + (this.#parts === null ? 1 : 2);
  }

  /** When the entry in flight was first sent; infinite if there is none. */
  get waitingSinceUs(): number {
    return this.#flight?.sentUs ?? Number.POSITIVE_INFINITY;
  }

  /** Since when this board has known of the entry's commit without having applied it; otherwise infinite. */
  get behindSinceUs(): number {
    return this.#flight?.committedUs ?? Number.POSITIVE_INFINITY;
  }

  /** Sends the next entry of the sealed batches, unless one is in flight. */
  send(nowUs: number): void {
    this.#flight ??= this.#nextFlight(nowUs);
    if (this.#flight === null || this.#flight.handle !== null) return;
    const call: Call = { kind: "command", machine: "cache", command: this.#flight.entry };
    this.#flight.handle = this.#client.submit(call, nowUs);
  }

  /** Handles the outcome of a call. Returns the cluster's refusal of the entry in flight, or `null`. */
  finished({ handle, outcome }: FinishedCall, nowUs: number): string | null {
    const flight = this.#flight;
    if (flight?.handle !== handle) return null;
    // The client's session has expired, so only the entry's number prevents that it takes effect twice.
    if (outcome.type === "info") flight.handle = null;
    else if (outcome.type === "ok" || outcome.error.startsWith(outOfOrder)) flight.committedUs = nowUs;
    else return outcome.error;
    return null;
  }

  /** Call after the machine may have changed. Returns `false` if it has an entry that this leader does not expect. */
  applied(): boolean {
    const { machine } = this.#copy;
    const { token } = machine;
    const number = machine.numberOf(token);
    const entry = this.#flight?.entry;
    if (entry?.token !== token || entry.number !== number)
      return token === this.#last.token && number === this.#last.number;
    this.#last = { token, number };
    this.#flight = null;
    if (entry.more !== true) {
      this.#parts = null;
      this.#copy.retire();
    }
    return true;
  }

  #nextFlight(nowUs: number): Flight | null {
    const batch = this.#copy.sealed.first;
    if (batch === undefined) return null;
    this.#parts ??= pack(batch.operations(), entryLength);
    const part = this.#parts.next();
    if (part.done === true) return null;
    const { path, token } = this.#node;
    const fence = this.#context.rules.fenceOf({ path, czxid: token });
    const number = this.#last.token === token ? this.#last.number + 1 : 1;
    const entry: CacheEntry = {
      fence,
      token,
      number,
      nowMs: batch.nowMs,
      behindMs: this.#clock.behindMs,
      ...part.value,
    };
    this.#context.observer?.sent?.(entry, batch.number);
    return { entry, sentUs: nowUs, handle: null, committedUs: Number.POSITIVE_INFINITY };
  }
}

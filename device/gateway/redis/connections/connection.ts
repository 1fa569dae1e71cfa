/** The state of one client's connection. */

import type { Peer } from "../../gateway.ts";
import { type Arrival, type Caller, Pending, type TransactionStep } from "../backend.ts";
import type { Reply, RespVersion } from "../resp/index.ts";
import type { RedisRules } from "../rules.ts";
import { limits, listedBytes, watchBytes } from "./limits.ts";
import { Replies } from "./replies.ts";
import { Requests } from "./requests.ts";

/** The commands since `MULTI`. */
export type Transaction = {
  readonly steps: TransactionStep[];
  bytes: number;
  /** Whether a command was rejected, so that `EXEC` must fail. Further commands are not stored. */
  isAborted: boolean;
};

/** What a connection is created with. */
export type ConnectionSettings = Arrival & {
  readonly id: number;
  readonly clientId: number;
  readonly peer: Peer;
  readonly caller: Caller;
  readonly rules: RedisRules;
  readonly nowUs: number;
};

/** One connection. `RESET` restores the initial version, name, transaction, watches and subscriptions. */
export class Connection {
  /** Its id at the port or the relay. */
  readonly id: number;
  /** The reply to `CLIENT ID`. */
  readonly clientId: number;
  readonly peer: Peer;
  /** The standby that relays it; `null` if its client has dialled this board. */
  readonly via: string | null;
  readonly caller: Caller;
  readonly replies: Replies;
  readonly connectedUs: number;
  /** When it last sent bytes. */
  activeUs: number;
  /** When it last took output. */
  readUs: number;
  /** `null` from `QUIT` or a protocol error on: the connection is closed after its last reply. */
  requests: Requests | null = new Requests();
  /** Whether the client has shut down its sending side. */
  hasEnded = false;
  name = "";
  readonly library = { name: "", version: "" };
  transaction: Transaction | null = null;
  /** The watched keys, each after the number of its database, and their size. Empty after `EXEC` and `DISCARD`. */
  readonly watched = new Set<string>();
  watchedBytes = 0;
  /** Its subscriptions and their size. Only `Subscriptions` changes them. */
  readonly subscribed = { channel: new Set<string>(), pattern: new Set<string>(), bytes: 0 };
  /** The value of `storedBytes` that the sum of all connections contains. */
  countedBytes = 0;
  /** The size of the request or transaction that the backend keeps while its reply blocks. */
  blockingBytes = 0;
  /** The size of its published messages that the backend holds. */
  publishedBytes = 0;
  /** The last reply that blocks the next request while it has not settled. */
  #blocking: Pending | null = null;
  /** How many of the next replies the client already has from another board. */
  #answered: number;

  constructor({ id, clientId, peer, via, answered = 0, caller, rules, nowUs }: ConnectionSettings) {
    this.id = id;
    this.clientId = clientId;
    this.peer = peer;
    this.via = via ?? null;
    this.#answered = answered;
    this.caller = caller;
    this.replies = new Replies(rules);
    this.connectedUs = nowUs;
    this.activeUs = nowUs;
    this.readUs = nowUs;
  }

  get version(): RespVersion {
    return this.caller.version;
  }

  get subscriptionCount(): number {
    return this.subscribed.channel.size + this.subscribed.pattern.size;
  }

  /** RESP2 cannot mark messages, so a subscriber may send only a few commands. */
  get isSubscriberOnly(): boolean {
    return this.version === 2 && this.subscriptionCount > 0;
  }

  /** Whether its next request waits for a command that has not finished, such as `WAIT`. */
  get isBlocked(): boolean {
    return this.#blocking !== null && this.#blocking.reply === undefined;
  }

  /** What counts for `limits.totalBytes`. The values in replies do not: they are usually shared with the cache. */
  get storedBytes(): number {
    const requestBytes = (this.requests?.storedBytes ?? 0) + (this.transaction?.bytes ?? 0);
    const registeredBytes = this.watchedBytes + watchBytes * this.watched.size + this.subscribed.bytes;
    const waitingBytes = (this.isBlocked ? this.blockingBytes : 0) + this.publishedBytes;
    return requestBytes + registeredBytes + waitingBytes + listedBytes * this.replies.writer.listedItems;
  }

  /** Whether it has bytes to handle, and need not wait for earlier replies or for its client. */
  get hasWork(): boolean {
    if (this.requests === null || this.requests.unreadBytes === 0 || this.isBlocked) return false;
    if (this.publishedBytes >= limits.publishedBytes) return false;
    return this.replies.heldCount < limits.heldReplies && this.replies.writer.waitingBytes < limits.unsentBytes;
  }

  /** Adds a reply, in the version of the protocol that applies now. */
  reply(reply: Reply | Pending): void {
    this.#blocking = reply instanceof Pending && reply.blocks ? reply : null;
    if (this.#answered > 0) this.#answered -= 1;
    else this.replies.add(reply, this.version);
  }
}

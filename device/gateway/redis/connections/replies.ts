/** Keeps the replies of one connection in the order of its requests. */

import { Queue } from "../../../client/queue.ts";
import { Pending } from "../backend.ts";
import { type Reply, ReplyWriter, type RespVersion } from "../resp/index.ts";
import type { RedisRules } from "../rules.ts";

type Held = { readonly reply: Reply | Pending; readonly version: RespVersion; readonly messageBytes: number };

/** The replies that are not sent yet: first those in `writer`, then the held ones. */
export class Replies {
  readonly writer = new ReplyWriter();
  readonly #rules: RedisRules;
  /** From the first reply that had not settled at the last `release` on. */
  readonly #held = new Queue<Held>();
  #heldMessageBytes = 0;

  constructor(rules: RedisRules) {
    this.#rules = rules;
  }

  get heldCount(): number {
    return this.#held.size;
  }

  /** The size of the replies in `writer` and of the held messages. */
  get unsentBytes(): number {
    return this.writer.waitingBytes + this.#heldMessageBytes;
  }

  /** @param messageBytes the size of a message for a subscriber. Other replies are bounded by their requests. */
  add(reply: Reply | Pending, version: RespVersion, messageBytes = 0): void {
    if (reply instanceof Pending || this.#rules.waitsForEarlierReplies(this.#held.size)) {
      this.#held.add({ reply, version, messageBytes });
      this.#heldMessageBytes += messageBytes;
    } else {
      this.writer.add(reply, version);
    }
  }

  /** Passes the replies whose turn has come to `writer`. */
  release(): void {
    const held = this.#held;
    while (held.first !== undefined && isSettled(held.first)) {
      this.#write(held.first);
      held.removeFirst();
    }
    if (held.size < 2 || this.#rules.waitsForEarlierReplies(held.size - 1)) return;
    for (const each of held.removeAll(isSettled)) this.#write(each);
  }

  #write({ reply, version, messageBytes }: Held): void {
    this.writer.add(reply instanceof Pending ? (reply.reply ?? null) : reply, version);
    this.#heldMessageBytes -= messageBytes;
  }
}

function isSettled({ reply }: Held): boolean {
  return !(reply instanceof Pending) || reply.reply !== undefined;
}

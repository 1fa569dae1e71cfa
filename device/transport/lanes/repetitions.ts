/**
 * Keeps repeated data out of a lane. Raft and gateways take a message for lost when a later one overtakes it, or after a time
 * that suits small ones. On a slow link, their copies would arrive faster than the lane can send.
 */

import type { Append, FetchReply } from "../../raft/types.ts";
import type { PeerMessage } from "../protocol.ts";

/** A message counts as on its way until `untilMs`, which is infinite while it is in the lane. */
type Remembered = { untilMs: number };

/** The entries after `prevIndex`, up to `lastIndex`, that a leader has sent in its term. */
type Range = Remembered & { readonly term: number; readonly prevIndex: number; readonly lastIndex: number };

/** The messages to one board that are in its lane, or have just left it. */
export class Repetitions {
  #ranges: Range[] = [];
  /** All other messages, in the order of the lane. */
  readonly #others = new Map<string, Remembered>();

  /** Notes a message that enters the lane. The caller sets `untilMs` when it leaves. */
  add(message: PeerMessage): Remembered {
    const untilMs = Number.POSITIVE_INFINITY;
    if (message.type === "append" || message.type === "fetchReply") {
      const { term, prevIndex, entries } = message;
      const range = { untilMs, term, prevIndex, lastIndex: prevIndex + entries.length };
      this.#ranges.push(range);
      return range;
    }
    const remembered = { untilMs };
    this.#others.set(keyOf(message), remembered);
    return remembered;
  }

  /** The message without the data that is on its way; `null` if nothing is left. */
  newsIn(message: PeerMessage, nowMs: number): PeerMessage | null {
    if (this.#ranges.length === 0 && this.#others.size === 0) return message;
    this.#ranges = this.#ranges.filter(({ untilMs }) => untilMs > nowMs);
    for (const [key, { untilMs }] of this.#others) {
      if (untilMs > nowMs) break;
      this.#others.delete(key);
    }
    if (message.type === "append" || message.type === "fetchReply") return this.#newEntriesIn(message);
    return this.#others.has(keyOf(message)) ? null : message;
  }

  /** Call with each message from that board. After a refusal, a copy is needed. */
  received(message: PeerMessage): void {
    if (message.type === "appendRejected") {
      this.#ranges = this.#ranges.filter(({ untilMs }) => untilMs === Number.POSITIVE_INFINITY);
    } else if (message.type === "forwardReply" && this.#others.size > 0) {
      this.#others.delete(keyOfCall("forward", message.reply));
    }
  }

  #newEntriesIn(message: Append | FetchReply): PeerMessage | null {
    let coveredIndex = message.prevIndex;
    for (const { term, prevIndex, lastIndex } of this.#ranges) {
      if (term === message.term && prevIndex <= coveredIndex) coveredIndex = Math.max(coveredIndex, lastIndex);
    }
    const count = coveredIndex - message.prevIndex;
    if (count === 0) return message;
    // The answer to a fetch also carries the round.
    if (message.type === "fetchReply") return { ...message, entries: [] };
    const [previous, ...entries] = message.entries.slice(count - 1);
    if (previous === undefined || entries.length === 0) return null;
    return { ...message, prevIndex: previous.index, prevTerm: previous.term, entries };
  }
}

function keyOf(message: PeerMessage): string {
  if (message.type === "snapshot") return `${message.term} ${message.snapshotIndex} ${message.part}`;
  if (message.type === "forward") return keyOfCall(message.type, message.request);
  return message.type === "forwardReply" ? keyOfCall(message.type, message.reply) : message.type;
}

function keyOfCall(type: string, { client, request }: { readonly client: string; readonly request: number }): string {
  return `${type} ${client} ${request}`;
}

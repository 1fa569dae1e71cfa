/** Derives the boards' logs from the messages between them: a leader sends entries, and followers acknowledge them. */

import { acknowledgementOf, entriesOf } from "../../../device/raft/messages.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import type { FilmBuilder } from "../film/builder.ts";

type SeenLog = { last: number; term: number; committed: number };

/** How many recent entries have their terms remembered. */
const termsMax = 1_000;

export class SeenLogs {
  readonly #builder: Pick<FilmBuilder, "readLog" | "truncateLog">;
  readonly #logs = new Map<string, SeenLog>();
  readonly #terms = new Map<number, number>();

  constructor(builder: Pick<FilmBuilder, "readLog" | "truncateLog">) {
    this.#builder = builder;
  }

  add(message: PeerMessage, atUs: number): void {
    if (!("term" in message)) return;
    const { from, to, term } = message;
    const carried = entriesOf(message);
    const acknowledged = acknowledgementOf(message);
    if (carried !== null) {
      for (const entry of carried.entries) this.#setTerm(entry.index, entry.term);
      const last = carried.entries.at(-1)?.index ?? carried.prevIndex;
      this.#update(from, { last, committed: carried.commit }, term, atUs);
    } else if ("match" in message) {
      this.#update(from, { last: message.commit, committed: message.commit }, term, atUs);
    }
    if ("match" in message) {
      this.#update(to, { last: message.match, committed: Math.min(message.commit, message.match) }, term, atUs);
    }
    if (acknowledged === null) return;
    // A fetch after an entry that the leader may lack acknowledges nothing.
    const { index, ifTerm } = acknowledged;
    if (ifTerm === null || ifTerm === term) this.#update(from, { last: index, committed: 0 }, term, atUs);
  }

  /** A log grows, except that the first message of a later term may show that entries were removed. */
  #update(member: string, seen: Pick<SeenLog, "last" | "committed">, term: number, atUs: number): void {
    const log = this.#logs.get(member) ?? { last: 0, term: 0, committed: 0 };
    this.#logs.set(member, log);
    if (term > log.term && seen.last < log.last && seen.last >= log.committed) {
      this.#builder.truncateLog(member, seen.last, this.#terms.get(seen.last) ?? 0, atUs);
      log.last = seen.last;
    }
    log.term = Math.max(log.term, term);
    log.last = Math.max(log.last, seen.last);
    log.committed = Math.max(log.committed, seen.committed);
    const termAt = (index: number) => this.#terms.get(index) ?? null;
    const end = { lastIndex: log.last, lastTerm: termAt(log.last) ?? term, commitIndex: log.committed };
    if (log.last > 0) this.#builder.readLog(member, { ...end, snapshotIndex: 0, termAt }, atUs);
  }

  #setTerm(index: number, term: number): void {
    this.#terms.delete(index);
    this.#terms.set(index, term);
    forgetOldest(this.#terms, termsMax);
  }
}

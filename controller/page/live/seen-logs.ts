/** Derives the boards' logs from the messages between them: a leader sends entries, and followers acknowledge them. */

import { acknowledgementOf, entriesOf } from "../../../device/raft/messages.ts";
import type { Entry } from "../../../device/raft/types.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import type { FilmBuilder } from "../film/builder.ts";
import { entryWords } from "../film/entry-words.ts";
import { SeenValues } from "./seen-values.ts";

/** Of the entry before those of a message, only the term is known. */
type SeenEntry = Pick<Entry, "index" | "term"> & {
  readonly words: string | null;
  /** Entries can be large, so this is `null` once a board has committed it. The boards' logs share this object. */
  whole: Entry | null;
};
type SeenLog = { last: number; committed: number; readonly entries: Map<number, SeenEntry> };

/** How many recent entries of each board are remembered. */
const entriesMax = 1_000;

export class SeenLogs {
  readonly #builder: Pick<FilmBuilder, "logOf" | "placeOf">;
  readonly #logs = new Map<string, SeenLog>();
  readonly #values = new SeenValues();

  constructor(builder: Pick<FilmBuilder, "logOf" | "placeOf">) {
    this.#builder = builder;
  }

  add(message: PeerMessage, atUs: number): void {
    if (!("term" in message)) return;
    const { from, to, term } = message;
    const carried = entriesOf(message);
    const acknowledged = acknowledgementOf(message);
    if (carried !== null) {
      const { prevIndex, prevTerm, entries, commit } = carried;
      const log = this.#logOf(from);
      store(log, { index: prevIndex, term: prevTerm, words: null, whole: null });
      for (const entry of entries) {
        if (isKnown(log, entry)) continue;
        const whole = entry.index > log.committed ? entry : null;
        store(log, { index: entry.index, term: entry.term, words: entryWords(entry), whole });
      }
      this.#update(from, prevIndex + entries.length, commit, atUs);
    }
    if ("match" in message) {
      this.#update(from, message.commit, message.commit, atUs);
      this.#match(to, from, { term, match: message.match }, Math.min(message.commit, message.match), atUs);
    }
    if (acknowledged === null) return;
    // A fetch after an entry that the leader may lack acknowledges nothing.
    const { index, ifTerm } = acknowledged;
    if (ifTerm === null || ifTerm === term) this.#match(from, to, { term, match: index }, 0, atUs);
  }

  /** The follower's log is the same as the leader's up to `match`. */
  #match(follower: string, leader: string, known: { term: number; match: number }, commit: number, atUs: number): void {
    const [log, { entries }] = [this.#logOf(follower), this.#logOf(leader)];
    for (let index = Math.max(log.committed, known.match - entriesMax) + 1; index <= known.match; index += 1) {
      const entry = entries.get(index);
      if (entry !== undefined) store(log, entry);
    }
    this.#update(follower, known.match, commit, atUs);
    const place = this.#builder.placeOf(leader);
    if (place !== null) this.#builder.logOf(follower)?.setProgress(place, { ...known, next: 0 }, atUs);
  }

  #update(member: string, last: number, committed: number, atUs: number): void {
    const [log, recorder] = [this.#logOf(member), this.#builder.logOf(member)];
    const applied = log.committed;
    log.last = Math.max(log.last, last);
    log.committed = Math.max(log.committed, committed);
    const termAt = (index: number) => log.entries.get(index)?.term ?? null;
    const wordsAt = (index: number) => log.entries.get(index)?.words ?? null;
    recorder?.read({ lastIndex: log.last, commitIndex: log.committed, snapshotIndex: 0, termAt, wordsAt }, atUs);
    if (log.committed - applied > entriesMax) recorder?.setValues([], atUs);
    for (let index = Math.max(applied, log.committed - entriesMax) + 1; index <= log.committed; index += 1) {
      const entry = log.entries.get(index);
      const change = this.#values.changeBy(index, entry?.whole ?? null);
      if (entry !== undefined) entry.whole = null;
      if (change === "unknown") recorder?.setValues([], atUs);
      else if (change !== null) recorder?.setValue(change.key, change.value, atUs);
    }
  }

  #logOf(member: string): SeenLog {
    const log = this.#logs.get(member) ?? { last: 0, committed: 0, entries: new Map() };
    this.#logs.set(member, log);
    return log;
  }
}

function isKnown({ entries }: SeenLog, { index, term }: Pick<Entry, "index" | "term">): boolean {
  const own = entries.get(index);
  return own?.term === term && own.words !== null;
}

/** An entry of another term replaces the board's own, and removes all later ones (§3.5). */
function store(log: SeenLog, entry: SeenEntry): void {
  if (isKnown(log, entry)) return;
  const own = log.entries.get(entry.index);
  if (own !== undefined && own.term !== entry.term) {
    for (const index of log.entries.keys()) if (index > entry.index) log.entries.delete(index);
    log.last = entry.index;
  }
  log.entries.set(entry.index, entry);
  forgetOldest(log.entries, entriesMax);
}

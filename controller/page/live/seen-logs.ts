/** Derives the boards' logs from the messages between them: a leader sends entries, and followers acknowledge them. */

import { acknowledgementOf, entriesOf } from "../../../device/raft/messages.ts";
import type { Entry } from "../../../device/raft/types.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import type { FilmBuilder } from "../film/builder.ts";
import { entryWords } from "../film/entry-words.ts";
import { SeenValues } from "./seen-values.ts";

/** Of the entry before those of a message, only the term is known. */
type SeenEntry = Entry | Pick<Entry, "index" | "term">;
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
      for (const entry of [{ index: prevIndex, term: prevTerm }, ...entries]) store(this.#logOf(from), entry);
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
    const entryAt = (index: number): Entry | null => {
      const entry = log.entries.get(index);
      return entry !== undefined && "kind" in entry ? entry : null;
    };
    const termAt = (index: number) => log.entries.get(index)?.term ?? null;
    const wordsAt = (index: number) => {
      const entry = entryAt(index);
      return entry && entryWords(entry);
    };
    recorder?.read({ lastIndex: log.last, commitIndex: log.committed, snapshotIndex: 0, termAt, wordsAt }, atUs);
    if (log.committed - applied > entriesMax) recorder?.setValues([], atUs);
    for (let index = Math.max(applied, log.committed - entriesMax) + 1; index <= log.committed; index += 1) {
      const change = this.#values.changeBy(index, entryAt(index));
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

/** An entry of another term replaces the board's own, and removes all later ones (§3.5). */
function store(log: SeenLog, entry: SeenEntry): void {
  const own = log.entries.get(entry.index);
  if (own?.term === entry.term && "kind" in own) return;
  if (own !== undefined && own.term !== entry.term) {
    for (const index of log.entries.keys()) if (index > entry.index) log.entries.delete(index);
    log.last = entry.index;
  }
  log.entries.set(entry.index, entry);
  forgetOldest(log.entries, entriesMax);
}

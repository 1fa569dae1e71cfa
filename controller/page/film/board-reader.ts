/** Reads the logs and values of simulated boards into a film. */

import { isObject, type Json } from "../../../device/json.ts";
import { decodeCommand } from "../../../device/machine/log-command.ts";
import type { Entry } from "../../../device/raft/types.ts";
import type { Replica } from "../../../device/replica/replica.ts";
import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import type { FilmBuilder } from "./builder.ts";
import { entryWords, shortText } from "./entry-words.ts";
import { keysMax } from "./log-recorder.ts";

export class BoardReader {
  readonly #builder: FilmBuilder;
  readonly #replicaAt: (place: number) => Replica | null | undefined;
  /** The keys of the latest commands, the latest last. */
  readonly #keys = new Map<string, null>();

  constructor(builder: FilmBuilder, replicaAt: (place: number) => Replica | null | undefined) {
    this.#builder = builder;
    this.#replicaAt = replicaAt;
  }

  /** Records a board's log and, if it leads, what it knows about the others. */
  readLog(member: string, atUs: number): void {
    const place = this.#builder.placeOf(member) ?? -1;
    const raft = this.#replicaAt(place)?.raft;
    if (raft == null) return;
    const { lastIndex, commitIndex, snapshotIndex, term } = raft;
    const termAt = (index: number) => raft.termAt(index);
    const wordsAt = (index: number) => {
      const entry = raft.entryAt(index);
      return entry && entryWords(entry);
    };
    this.#builder.logOf(member)?.read({ lastIndex, commitIndex, snapshotIndex, termAt, wordsAt }, atUs);
    for (const { member: other, matchIndex: match } of raft.followers()) {
      this.#builder.logOf(other)?.setProgress(place, { term, match, next: raft.nextIndexOf(other) ?? 0 }, atUs);
    }
  }

  /** Records the term of a board that has no leader. */
  readTerm(member: string, atUs: number): void {
    const raft = this.#replicaAt(this.#builder.placeOf(member) ?? -1)?.raft;
    if (raft?.leader === null) this.#builder.addTerm(member, raft.term, atUs);
  }

  /** Records the value that an entry has just changed. */
  readValue(board: string, entry: Entry, atUs: number): void {
    const key = keyOf(entry);
    if (key === null) return;
    this.#keys.delete(key);
    this.#keys.set(key, null);
    forgetOldest(this.#keys, keysMax);
    this.#builder.logOf(board)?.setValue(key, this.#valueOf(board, key), atUs);
  }

  /** Records all values, after a start or a snapshot has replaced them. */
  readValues(board: string, atUs: number): void {
    const values = [...this.#keys.keys()].flatMap((key) => {
      const value = this.#valueOf(board, key);
      return value === null ? [] : [[key, value] as const];
    });
    this.#builder.logOf(board)?.setValues(values, atUs);
  }

  #valueOf(board: string, key: string): string | null {
    const result = this.#replicaAt(this.#builder.placeOf(board) ?? -1)?.machines?.query("kv", { op: "read", key });
    return result?.ok === true && result.value !== null ? shortText(result.value) : null;
  }
}

/** The key of a command for the machine `kv`; `null` for other entries. */
export function keyOf(entry: Entry): string | null {
  const decoded = entry.kind === "command" ? decodeCommand(entry.data, entry.index) : null;
  const command: Json = decoded?.kind === "command" && decoded.machine === "kv" ? decoded.command : null;
  const key = isObject(command) ? command["key"] : null;
  return typeof key === "string" ? key : null;
}

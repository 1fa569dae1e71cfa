/** Follows the log in the messages between boards: it applies the entries in them as the boards do. */

import { createFirstMachines } from "../../device/machine/first-machines.ts";
import { type Applied, createMachineHost, type MachineHost } from "../../device/machine/host.ts";
import { entriesOf, isFromLeader } from "../../device/raft/messages.ts";
import type { Entry } from "../../device/raft/types.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";

/** Receives the committed commands in their order. */
export type LogReader = {
  /** Returns whether to go on. */
  applied(machines: MachineHost, index: number, applied: Applied): boolean;
  /** The entry `index` was missed, or not wanted. Nothing follows. */
  lost?(index: number): void;
};

/** An entry may arrive late, over another broker. */
const missingUsMax = 1_000_000;

/** The log of one cluster. It is never read if the first message shows that there were commands before. */
export class SeenLog {
  readonly #reader: LogReader;
  readonly #machines: MachineHost;
  /** The entries that are not applied yet, by index. */
  readonly #entries = new Map<number, Entry>();
  /** The last applied entry; `null` before the first message with entries, infinite once the log is lost. */
  #applied: number | null = null;
  #appliedTerm = 0;
  /** Since when the boards have applied an entry that no message has contained; `null`: there is none. */
  #missingSinceUs: number | null = null;

  /** @param createMachines Those that the reader needs. By default the first machines. */
  constructor(reader: LogReader, createMachines = createFirstMachines) {
    this.#machines = createMachineHost({ machines: createMachines });
    this.#reader = reader;
  }

  add(message: PeerMessage, nowUs: number): void {
    if (!("term" in message)) return;
    const carried = entriesOf(message);
    if (carried !== null) {
      const { prevIndex, prevTerm, entries } = carried;
      if (entries.length > 0 && this.#applied === null) this.#begin(prevIndex, prevTerm);
      // The first entry of a term is empty, so it is known even if the message with it was missed during an outage.
      if (this.#termOf(prevIndex - 1) < prevTerm) this.#keep({ kind: "empty", index: prevIndex, term: prevTerm });
      for (const entry of entries) this.#keep(entry);
    }
    if (isFromLeader(message) && "commit" in message) this.#applyUntil(message.commit, message.term, nowUs);
  }

  /** Each leader begins with an empty entry. If there were more entries before, some of them may have changed the machines. */
  #begin(prevIndex: number, prevTerm: number): void {
    this.#applied = prevIndex <= prevTerm ? prevIndex : Number.POSITIVE_INFINITY;
    this.#appliedTerm = prevTerm;
  }

  /** Infinite for an entry that is unknown, or was applied long ago. */
  #termOf(index: number): number {
    return index === this.#applied ? this.#appliedTerm : (this.#entries.get(index)?.term ?? Number.POSITIVE_INFINITY);
  }

  #keep(entry: Entry): void {
    const known = this.#entries.get(entry.index);
    if (entry.index > (this.#applied ?? 0) && entry.term >= (known?.term ?? 0)) this.#entries.set(entry.index, entry);
  }

  #applyUntil(commit: number, leaderTerm: number, nowUs: number): void {
    while (this.#applied !== null && this.#applied < commit) {
      const index = this.#applied + 1;
      const next = this.#entries.get(index);
      if (next === undefined) {
        // It may be a new leader's empty entry. Only the next entry shows that, which can take long in an idle cluster.
        if (index === commit && leaderTerm > this.#appliedTerm) return;
        this.#missingSinceUs ??= nowUs;
        if (nowUs - this.#missingSinceUs > missingUsMax) this.#lose(index);
        return;
      }
      this.#missingSinceUs = null;
      this.#applied = index;
      this.#appliedTerm = next.term;
      this.#entries.delete(index);
      if (next.kind !== "command") continue;
      const applied = this.#machines.apply(index, next.data);
      if (!this.#reader.applied(this.#machines, index, applied)) this.#lose(index + 1);
    }
  }

  /** Without the entry `index`, the effects of all later ones are unknown. */
  #lose(index: number): void {
    this.#applied = Number.POSITIVE_INFINITY;
    this.#entries.clear();
    this.#reader.lost?.(index);
  }
}

/** Derives the tree from the messages between boards: it applies the entries in them as the boards do. */

import { createMachineHost } from "../../../device/machine/host.ts";
import { createMachines } from "../../../device/machine/machines.ts";
import type { Entry } from "../../../device/raft/types.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import type { SessionEvent, TreeEvent } from "../../../sim/services/coordination/events.ts";
import { TreeRecorder } from "../../../sim/services/coordination/tree-recorder.ts";

/**
 * The controller of a real bench derives the tree from the entries in the boards' messages. It has missed the entry `index`, or
 * has recorded as much as it may, so what this entry and later ones changed is unknown.
 */
export type TreeLostEvent = { readonly atUs: number; readonly kind: "treeLost"; readonly index: number };

export type SeenTreeSettings = {
  readonly nowUs: () => number;
  readonly emit: (event: TreeEvent | SessionEvent | TreeLostEvent) => void;
  /** When the events are longer than this, in characters of JSON, the tree counts as lost. */
  readonly lengthMax: number;
};

/** An entry may arrive late, over another broker. */
const missingUsMax = 1_000_000;

export class SeenTree {
  readonly #settings: SeenTreeSettings;
  readonly #machines = createMachineHost({ machines: () => createMachines() });
  readonly #recorder: TreeRecorder;
  /** The entries that are not applied yet, by index. */
  readonly #entries = new Map<number, Entry>();
  /** The last applied entry; `null` before the first message with entries, infinite once the tree is lost. */
  #applied: number | null = null;
  #appliedTerm = 0;
  /** Since when the boards have applied an entry that no message has contained; `null`: there is none. */
  #missingSinceUs: number | null = null;
  /** When the present message arrived: all changes of an entry have the same time. */
  #nowUs = 0;
  /** The length of all events so far. */
  #length = 0;

  constructor(settings: SeenTreeSettings) {
    this.#settings = settings;
    this.#recorder = new TreeRecorder(
      () => this.#nowUs,
      (event) => {
        this.#length += JSON.stringify(event).length;
        settings.emit(event);
      },
    );
  }

  add(message: PeerMessage): void {
    this.#nowUs = this.#settings.nowUs();
    if (message.type === "append") {
      const { prevIndex, prevTerm, entries } = message;
      if (entries.length > 0 && this.#applied === null) this.#begin(prevIndex, prevTerm);
      // The first entry of a term is empty, so it is known even if the message with it was missed during an outage.
      if (this.#termOf(prevIndex - 1) < prevTerm) this.#keep({ kind: "empty", index: prevIndex, term: prevTerm });
      for (const entry of entries) this.#keep(entry);
    }
    if (message.type === "append" || message.type === "heartbeat") this.#applyUntil(message.commit);
  }

  /** Each leader begins with an empty entry. If there were more entries before, some of them may have changed the tree. */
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

  #applyUntil(commit: number): void {
    while (this.#applied !== null && this.#applied < commit) {
      const index = this.#applied + 1;
      const next = this.#entries.get(index);
      if (next === undefined) {
        this.#missingSinceUs ??= this.#nowUs;
        if (this.#nowUs - this.#missingSinceUs > missingUsMax) this.#lose(index);
        return;
      }
      this.#missingSinceUs = null;
      this.#applied = index;
      this.#appliedTerm = next.term;
      this.#entries.delete(index);
      if (next.kind !== "command") continue;
      const applied = this.#machines.apply(index, next.data);
      this.#recorder.applied(this.#machines, index, applied);
      if (this.#length > this.#settings.lengthMax) this.#lose(index + 1);
    }
  }

  /** Without the entry `index`, the effects of all later ones are unknown. */
  #lose(index: number): void {
    this.#applied = Number.POSITIVE_INFINITY;
    this.#entries.clear();
    this.#settings.emit({ atUs: this.#nowUs, kind: "treeLost", index });
  }
}

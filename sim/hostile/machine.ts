/** A state machine whose state is the log that it has applied. It checks what its core makes it do. */

import type { Effects, MemberId, PartToSend, Raft, Snapshot, SnapshotPart } from "../../device/raft/index.ts";
import { report } from "./broken.ts";
import { contains, endOf, isSame, type Prefix, type Prefixes } from "./prefix.ts";

/** The state machine of one process. */
export class Machine {
  state: Prefix;
  readonly #prefixes: Prefixes;
  readonly #parts: number;
  /** The states that are being sent. As on a board, each is discarded once the core no longer needs it. */
  readonly #outgoing = new Map<MemberId, Prefix>();
  #incoming: string[] = [];
  /** The last snapshot that has arrived completely. */
  #received: readonly string[] = [];

  /** `parts`: the number of parts of each snapshot. */
  constructor(prefixes: Prefixes, snapshot: Snapshot | null, parts: number) {
    this.#prefixes = prefixes;
    this.#parts = parts;
    this.state = snapshot === null ? prefixes.empty : this.#stateOf(snapshot);
  }

  /** Adds the data to a part of a snapshot; `null` beyond the last part. */
  complete(message: PartToSend): SnapshotPart | null {
    const { to, part, snapshotIndex: index, snapshotTerm: term, configuration } = message;
    const kept = this.#outgoing.get(to);
    const state = kept?.index === index ? kept : this.state;
    if (state !== this.#stateOf({ index, term, configuration })) {
      report("a snapshot is the state at its index", `it sends the state at ${endOf(state)} as that at ${index}`);
    }
    this.#outgoing.set(to, state);
    return part < this.#parts ? { ...message, data: dataOf(state, part), isLast: part === this.#parts - 1 } : null;
  }

  /** Discards the states whose transfer has ended. */
  release(raft: Raft): void {
    for (const [to, { index }] of this.#outgoing) if (!raft.isSendingSnapshot(to, index)) this.#outgoing.delete(to);
  }

  /** Restores and applies as `effects` demand. `committed` is the longest log that any leader has committed. */
  execute({ save, restore, apply }: Effects, committed: Prefix): void {
    for (const { part, data, isLast } of save?.parts ?? []) {
      if (part === 0) this.#incoming = [];
      this.#incoming.push(data);
      if (isLast) this.#received = this.#incoming;
    }
    if (restore !== null) this.#restore(restore);
    for (const entry of apply) {
      const next = this.#prefixes.find(entry.index, entry.term);
      if (next?.before !== this.state || !isSame(next.entry, entry)) {
        report("entries are applied in order", `entry ${endOf(entry)} after ${endOf(this.state)}`);
      }
      this.state = next;
    }
    if ((restore !== null || apply.length > 0) && !contains(committed, this.state)) {
      report("state machine safety", `it has applied ${endOf(this.state)}; the commit index is at ${endOf(committed)}`);
    }
  }

  /** Checks the description of a snapshot that this board takes now. */
  checkOwn(snapshot: Snapshot): void {
    if (this.#stateOf(snapshot) === this.state) return;
    report("a snapshot is the state at its index", `it stores ${endOf(this.state)} as ${endOf(snapshot)}`);
  }

  #restore(snapshot: Snapshot): void {
    const state = this.#stateOf(snapshot);
    const received = this.#received;
    if (received.length !== this.#parts || received.some((data, part) => data !== dataOf(state, part))) {
      report("a snapshot is the state at its index", `it restores ${endOf(state)} from [${received.join(", ")}]`);
    }
    if (!contains(state, this.state)) {
      report("entries are applied in order", `it restores ${endOf(state)} after it has applied ${endOf(this.state)}`);
    }
    this.state = state;
  }

  #stateOf(snapshot: Snapshot): Prefix {
    const state = this.#prefixes.find(snapshot.index, snapshot.term);
    if (state === undefined) report("a snapshot is the state at its index", `no log has entry ${endOf(snapshot)}`);
    if (!isSame(state.configuration, snapshot.configuration)) {
      const detail = `the snapshot at ${endOf(state)} lacks the configuration of entry ${state.configurationIndex}`;
      report("a snapshot carries the configuration in force", detail);
    }
    return state;
  }
}

function dataOf(state: Prefix, part: number): string {
  return `${endOf(state)} part ${part}`;
}

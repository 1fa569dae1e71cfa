/**
 * How a board learns that an operator has removed it. The leader sends it no further entries, so its own log may never
 * show the removal. The other boards therefore name it in their stamps. See decision 0057.
 *
 * The board acts only on what is durable: an entry of its log, or the report in its boot record. Each takes one write, so
 * a board that has stopped serving does not start again after a power cut.
 */

import { settledIdOf } from "../../cluster-identity.ts";
import type { Raft } from "../../raft/index.ts";
import type { Storage } from "../../storage/index.ts";
import { type EntryId, type Stamp, stampValidUs } from "../../transport/stamp.ts";
import { removedBoardsOf } from "../members.ts";
import type { ReplicaSettings } from "../settings.ts";
import type { Witness } from "./witness.ts";

/** One board's knowledge of removals. */
export class Removal {
  /** The report that belongs into the boot record. It may not be durable yet. */
  report: EntryId | undefined;
  readonly #raft: Raft;
  readonly #storage: Storage;
  readonly #witness: Witness;
  readonly #settings: ReplicaSettings;
  /** When a stamp last named this board; the start of this boot before the first. */
  #reportedAtUs: number;
  /** Whether the latest configuration that was found durable has removed this board. */
  #isInSavedLog = false;

  constructor(raft: Raft, storage: Storage, witness: Witness, settings: ReplicaSettings) {
    this.report = storage.exclusion.removal;
    this.#raft = raft;
    this.#storage = storage;
    this.#witness = witness;
    this.#settings = settings;
    this.#reportedAtUs = settings.clock.monotonicUs();
  }

  get isRemoved(): boolean {
    const { board, memberRules } = this.#settings;
    const { configuration, configurationIndex, durableIndex } = this.#raft;
    if (configurationIndex <= durableIndex) this.#isInSavedLog = removedBoardsOf(configuration).includes(board);
    const stored = memberRules.exclusionInEffect(this.#storage.exclusion.removal, this.report) ?? this.#witness.removal;
    return memberRules.isRemoved(this.#isInSavedLog, stored !== null && !this.#logDecides(stored));
  }

  /** The removals for this board's stamp. There are none during a membership change, which may still be undone. */
  get committed(): Stamp["removed"] {
    const { configuration, configurationIndex, commitIndex: index } = this.#raft;
    const boards = removedBoardsOf(configuration);
    if (boards.length === 0 || configurationIndex > index) return undefined;
    return { boards, index, term: this.#raft.termAt(index) ?? 0 };
  }

  /** Takes the stamp of another board of this cluster. */
  note({ removed }: Stamp, own: Stamp): void {
    const { board, clock } = this.#settings;
    const nowUs = clock.monotonicUs();
    this.#witness.enter(settledIdOf(own.founding));
    const known = this.report ?? this.#witness.removal;
    const isOpen = known !== null && !this.#logDecides(known);
    if (removed?.boards.includes(board) && !this.#logDecides(removed)) {
      this.#reportedAtUs = nowUs;
      if (!isOpen) this.report = { index: removed.index, term: removed.term };
    } else if (known !== null) {
      // A spare directory may report a removal that the running cluster has never logged.
      const isRefuted = this.#raft.leader !== null && nowUs - this.#reportedAtUs > stampValidUs;
      if (isOpen && !isRefuted) return;
      this.report = undefined;
      this.#witness.forgetRemoval(nowUs);
    }
  }

  /** Whether the durable log has the entry of a report, and so shows whether this board is a member. */
  #logDecides({ index, term }: EntryId): boolean {
    const { commitIndex, durableIndex } = this.#raft;
    return index <= durableIndex && (index <= commitIndex || this.#raft.termAt(index) === term);
  }
}

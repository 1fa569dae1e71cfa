/**
 * How a board learns that an operator has removed it. The leader sends it no further entries, so its own log may never
 * show the removal. The other boards therefore name it in their stamps. See decision 0057.
 */

import { settledIdOf } from "../../cluster-identity.ts";
import type { Raft } from "../../raft/index.ts";
import { emptyBatch, type Storage } from "../../storage/index.ts";
import { type EntryId, type Stamp, stampValidUs } from "../../transport/stamp.ts";
import type { MemberFormats } from "../member-formats.ts";
import { removedBoardsOf } from "../members.ts";
import type { ReplicaSettings } from "../settings.ts";
import type { Witness } from "./witness.ts";

/** The first format in which a board stores its removal. */
const removalFormat = 8;

type Store = { readonly storage: Storage; readonly witness: Witness; readonly formats: MemberFormats };

/** One board's knowledge of removals. The witness stores its own removal, so that it lasts through a restart. */
export class Removal {
  readonly #raft: Raft;
  readonly #storage: Storage;
  readonly #witness: Witness;
  readonly #formats: MemberFormats;
  readonly #settings: ReplicaSettings;
  /** When a stamp last named this board; the start of this boot before the first. */
  #reportedAtUs: number;
  /** Whether the label allows a stored removal. It stays `raising` after a failed write. */
  #label: "low" | "raising" | "raised";

  constructor(raft: Raft, { storage, witness, formats }: Store, settings: ReplicaSettings) {
    this.#raft = raft;
    this.#storage = storage;
    this.#witness = witness;
    this.#formats = formats;
    this.#label = storage.label >= removalFormat ? "raised" : "low";
    this.#settings = settings;
    this.#reportedAtUs = settings.clock.monotonicUs();
  }

  get isRemoved(): boolean {
    const { board, memberRules } = this.#settings;
    return memberRules.isRemoved(removedBoardsOf(this.#raft.configuration).includes(board), this.#reported !== null);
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
    if (removed?.boards.includes(board) && !this.#logContains(removed)) {
      this.#reportedAtUs = nowUs;
      this.#witness.removal = this.#reported ?? { index: removed.index, term: removed.term };
      this.#store();
    } else if (this.#witness.removal !== null) {
      // A spare directory may report a removal that the running cluster has never logged.
      const isRefuted = this.#raft.leader !== null && nowUs - this.#reportedAtUs > stampValidUs;
      this.#witness.removal = isRefuted ? null : this.#reported;
      this.#store();
    }
  }

  /** Continues to store this board's removal without a further stamp. Returns whether the disk has yet to get its last write. */
  continueStoring(): boolean {
    if (this.#witness.removal === null) return false;
    this.#store();
    return this.#label === "raising" || this.#witness.isWriteOverdue;
  }

  /** Waits until all members are updated: if this board is added again, its label counts as the format in use. */
  #store(): void {
    if (this.#label === "raised") this.#witness.storeRemoval(this.#settings.clock.monotonicUs());
    if (this.#label !== "low" || this.#formats.common() < removalFormat) return;
    this.#label = "raising";
    this.#storage.save({ ...emptyBatch, labelMin: removalFormat }, ({ ok }) => {
      if (!ok) return;
      this.#label = "raised";
      this.#store();
    });
  }

  /** The entry at which this board was reported as removed; `null` once its own log has that entry, and so decides. */
  get #reported(): EntryId | null {
    const { removal } = this.#witness;
    return removal === null || this.#logContains(removal) ? null : removal;
  }

  #logContains({ index, term }: EntryId): boolean {
    return index <= this.#raft.commitIndex || this.#raft.termAt(index) === term;
  }
}

/** Keeps the messages of foreign and outdated cards from the core, by the stamps of their boards. See decision 0048. */

import { settledIdOf } from "../../founding.ts";
import { LostEntries, type Raft } from "../../raft/index.ts";
import type { Storage } from "../../storage/index.ts";
import type { WentBack } from "../../transport/protocol.ts";
import type { Stamp } from "../../transport/stamp.ts";
import type { BoardId } from "../identity.ts";
import type { ReplicaSettings } from "../settings.ts";
import { ClusterIdentity } from "./cluster-identity.ts";
import type { Witness } from "./witness.ts";

/** A board's own card and its view of the others, during one boot. */
export class Cards {
  readonly identity: ClusterIdentity;
  /** The boards whose latest stamp showed another founding, until they go offline. */
  readonly strangers = new Set<BoardId>();
  readonly #raft: Raft;
  readonly #storage: Storage;
  readonly #witness: Witness;
  readonly #settings: ReplicaSettings;
  readonly #life: number;
  readonly #started: number;

  constructor(raft: Raft, storage: Storage, witness: Witness, settings: ReplicaSettings) {
    this.identity = new ClusterIdentity(raft, settings, storage.founding);
    this.#raft = raft;
    this.#storage = storage;
    this.#witness = witness;
    this.#settings = settings;
    this.#life = settings.random.fork("life").between(0, 0x4000_0000);
    this.#started = this.#saved;
  }

  get stamp(): Stamp {
    const { founding } = this.identity;
    const stamp = { member: this.#raft.id, life: this.#life, founding, started: this.#started, saved: this.#saved };
    if (founding?.isInherited) return { ...stamp, witnessed: [...this.#witness.sightingsIn(founding.id).keys()] };
    return this.#raft.lastIndex === 0 ? { ...stamp, isBlank: true } : stamp;
  }

  /** Whether most boards of the bench belong to another founding, so that clients do not mean this one's data. */
  get isOutsider(): boolean {
    return 2 * this.strangers.size > this.#settings.boards.length;
  }

  /** Checks another board's stamp, and returns whether its messages count. `null`: it runs an earlier release. */
  admit(board: BoardId, stamp: Stamp | null): boolean {
    const theirs = stamp ?? { member: board, life: 0, founding: null, started: 0, saved: 0 };
    if (!this.#settings.memberRules.isSameCluster(this.stamp, theirs)) {
      if (!this.strangers.has(board)) this.#settings.observer.stranger?.(board);
      this.strangers.add(board);
      return false;
    }
    this.strangers.delete(board);
    return stamp === null || this.#isUpToDate(board, stamp);
  }

  /** Throws `LostEntries` if the notice is for this process, from a member of its cluster. */
  wentBack({ from, to, life }: WentBack, { founding }: Stamp): void {
    if (to !== this.#raft.id || life !== this.#life || founding?.id !== this.identity.founding?.id) return;
    throw new LostEntries(`${from} has seen a later state of this data folder, which may be a restored copy`);
  }

  #isUpToDate(board: BoardId, stamp: Stamp): boolean {
    const { memberRules, wire, clock } = this.#settings;
    const founding = settledIdOf(this.identity.founding);
    if (founding === null) return true;
    const seen = this.#witness.sightingsIn(founding).get(stamp.member);
    if (seen !== undefined && seen.life !== stamp.life && memberRules.hasGoneBack(stamp.started, seen.saved)) {
      // The stamp may also be a late one of a process that has ended. Its successor ignores the notice.
      wire.send(board, { type: "wentBack", from: this.#raft.id, to: stamp.member, life: stamp.life });
      return false;
    }
    this.#witness.note(stamp, clock.monotonicUs());
    return true;
  }

  get #saved(): number {
    return settledIdOf(this.#storage.founding) === null ? 0 : this.#storage.progress;
  }
}

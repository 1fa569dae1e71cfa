/**
 * Keeps the messages of foreign and outdated data directories from the Raft core. Raft assumes that index and term identify an
 * entry, and that members forget nothing; a disk from another cluster or a restored copy violates this. Every payload therefore
 * carries a stamp with the sender's cluster ID and disk progress. The guard creates this board's stamp and checks the others.
 *
 * The core receives no message from another cluster, and only majority probes from a process that started with less progress than
 * this board has seen from that member. The guard also decides when this board must not serve clients: its data may be stale, it
 * was removed, or its cluster was replaced or is outnumbered by foreign boards. See decisions 0048 and 0057.
 *
 * For example, pi-1 has seen pi-2 at progress 900, and pi-2 restarts from a copy made at 700. pi-1 drops its votes and
 * acknowledgements and sends it a `wentBack` notice. pi-2's guard records the notice in `Doubts`, and pi-2 stops serving.
 */

import { settledIdOf } from "../../cluster-identity.ts";
import type { Raft } from "../../raft/index.ts";
import type { BootRecord, Storage } from "../../storage/index.ts";
import { boardOf } from "../../transport/message-codec.ts";
import type { PeerMessage, WentBack } from "../../transport/protocol.ts";
import type { Stamp } from "../../transport/stamp.ts";
import type { BoardId } from "../identity.ts";
import type { MemberFormats } from "../member-formats.ts";
import type { ReplicaSettings } from "../settings.ts";
import type { Doubts } from "./doubts.ts";
import { IdentityAgreement } from "./identity-agreement.ts";
import { isProbe } from "./majority-probe.ts";
import { Removal } from "./removal.ts";
import { isOlderThanIdentities } from "./rules.ts";
import { Successors } from "./successors.ts";
import type { Witness } from "./witness.ts";

type OwnDirectory = {
  readonly boot: BootRecord;
  readonly storage: Storage;
  readonly witness: Witness;
  readonly doubts: Doubts;
};

/** A board's own data directory and its view of the others, during one boot. */
export class DirectoryGuard {
  readonly identity: IdentityAgreement;
  /** The boards whose latest stamp showed another cluster, until they go offline. */
  readonly strangers = new Set<BoardId>();
  readonly doubts: Doubts;
  readonly removal: Removal;
  readonly successors: Successors;
  /** The strangers whose cluster this board's has replaced. */
  readonly #replacedStrangers = new Set<BoardId>();
  /** The boards whose latest stamp showed data of a bootstrapped cluster, until they go offline. Valid while this log is empty. */
  readonly #withData = new Set<BoardId>();
  readonly #hasInitialMembers: boolean;
  readonly #raft: Raft;
  readonly #storage: Storage;
  readonly #witness: Witness;
  readonly #settings: ReplicaSettings;
  readonly #life: number;
  readonly #started: number;
  readonly #firstCommitIndex: number;

  constructor(
    raft: Raft,
    { boot, storage, witness, doubts }: OwnDirectory,
    formats: MemberFormats,
    settings: ReplicaSettings,
  ) {
    this.identity = new IdentityAgreement(raft, settings, formats, storage.founding);
    this.doubts = doubts;
    this.removal = new Removal(raft, { storage, witness, formats }, settings);
    this.successors = new Successors(settings);
    this.#hasInitialMembers = boot.founders !== undefined;
    this.#raft = raft;
    this.#storage = storage;
    this.#witness = witness;
    this.#settings = settings;
    this.#life = settings.random.fork("life").between(0, 0x4000_0000);
    this.#started = this.#saved;
    this.#firstCommitIndex = raft.commitIndex;
  }

  get stamp(): Stamp {
    const stamp = this.#directoryStamp;
    const removed = this.removal.committed;
    const successor = this.#isReplaceable ? this.successors.seenOf(stamp.founding) : null;
    if (removed === undefined && successor === null) return stamp;
    return { ...stamp, ...(removed && { removed }), ...(successor && { successor }) };
  }

  /** A running board of the cluster that has replaced this one; otherwise `null`. */
  get replacedBy(): BoardId | null {
    return this.#isReplaceable ? (this.successors.knownOf(this.identity.founding)?.board ?? null) : null;
  }

  /** Whether the data directory belongs to a cluster. Any other directory may still join the successor. */
  get #isReplaceable(): boolean {
    const { founding } = this.identity;
    return settledIdOf(founding) !== null || isOlderThanIdentities(founding, this.#raft.lastIndex === 0);
  }

  /** The part of the stamp that describes this data directory. */
  get #directoryStamp(): Stamp {
    const { founding } = this.identity;
    const stamp = { member: this.#raft.id, life: this.#life, founding, started: this.#started, saved: this.#saved };
    if (founding?.isInherited) return { ...stamp, witnessed: [...this.#witness.sightingsIn(founding.id).keys()] };
    return this.#raft.lastIndex === 0
      ? { ...stamp, isBlank: true, ...(this.#hasInitialMembers && { isNewFounder: true }) }
      : stamp;
  }

  /** Why clients must get no answer from this data directory, by any protocol; otherwise `null`. */
  get whyNotServing(): string | null {
    if (this.doubts.exist) return "another board has seen a later state of this board's card";
    if (this.replacedBy !== null) return "a restore or a recovery has replaced this board's cluster";
    if (this.removal.isRemoved) return "an operator has removed this board from the members";
    const { memberRules, boards } = this.#settings;
    const isOutsider = memberRules.isOutnumbered(this.strangers.size, this.#replacedStrangers.size, boards.length);
    return isOutsider ? "this board's card belongs to another cluster of the same name" : null;
  }

  /** Whether the voters come from `board.yaml`, because neither the boot record nor the log names them. */
  get lacksVoters(): boolean {
    return !this.#hasInitialMembers && this.#raft.configurationIndex === 0;
  }

  /** Checks another board's stamp. `null`: it runs an earlier release. */
  check(board: BoardId, stamp: Stamp | null): "fits" | "foreign" | "outdated" {
    const theirs = stamp ?? { member: board, life: 0, founding: null, started: 0, saved: 0 };
    if (this.doubts.exist) this.doubts.contact(board, theirs.life);
    if (!this.noteReports(board, theirs)) {
      this.#noteStranger(board, theirs);
      return "foreign";
    }
    this.strangers.delete(board);
    this.#replacedStrangers.delete(board);
    if (this.#raft.lastIndex === 0) this.#noteData(board, theirs);
    return stamp === null || this.#isUpToDate(board, stamp) ? "fits" : "outdated";
  }

  /** Notes the successors and removals in a stamp, which may be an old one. Returns whether it is from this cluster. */
  noteReports(board: BoardId, stamp: Stamp): boolean {
    const own = this.#directoryStamp;
    this.successors.note(board, stamp);
    if (!this.#settings.memberRules.isSameCluster(own, stamp)) return false;
    this.identity.complete(stamp.founding);
    this.removal.note(stamp, own);
    return true;
  }

  /** Whether the core may get a message from a data directory with this stamp. */
  admits(message: PeerMessage, stamp: Stamp | null): boolean {
    const fit = this.check(boardOf(message.from), stamp);
    if (fit !== "fits") return fit === "outdated" && isProbe(message);
    if (this.replacedBy !== null || this.#wouldJoinReplaced(stamp)) return false;
    if (stamp?.isBlank !== true || (message.type !== "voteReply" && message.type !== "preVoteReply")) return true;
    // Empty directories must not bootstrap a second cluster beside one that has data.
    if (this.#raft.lastIndex === 0) return this.#withData.size === 0 || settledIdOf(this.identity.founding) !== null;
    // A directory from a later release than this cluster is no initial member of it, even if an edited `board.yaml` lists it.
    return !(this.lacksVoters && stamp.isNewFounder);
  }

  /** Takes a notice as a doubt if it is for this process, from a data directory of its cluster. */
  wentBack({ from, to, life }: WentBack, stamp: Stamp): void {
    if (to !== this.#raft.id || life !== this.#life || !this.#settings.memberRules.isSameCluster(this.stamp, stamp))
      return;
    const detail = `${from} has seen a later state of this data folder, which may be a restored copy`;
    const isContested = this.#raft.commitIndex > this.#firstCommitIndex;
    this.doubts.add(to, boardOf(from), { life: stamp.life, detail, isContested });
    // If the sender's directory is the wrong one, its progress must not count against the right one.
    this.#witness.forget(stamp, this.#settings.clock.monotonicUs());
  }

  /** Forgets the data directory of a board that has gone offline. */
  gone(board: BoardId): void {
    this.strangers.delete(board);
    this.#replacedStrangers.delete(board);
    this.#withData.delete(board);
  }

  #noteStranger(board: BoardId, theirs: Stamp): void {
    const { observer, memberRules } = this.#settings;
    const { founding } = this.identity;
    if (!this.strangers.has(board)) observer.stranger?.(board);
    this.strangers.add(board);
    if (founding !== null && memberRules.replaces(founding, theirs.founding)) this.#replacedStrangers.add(board);
    else this.#replacedStrangers.delete(board);
  }

  /** Whether this data directory has no cluster yet, and the sender's has a successor. */
  #wouldJoinReplaced(stamp: Stamp | null): boolean {
    return !this.#isReplaceable && this.successors.knownOf(stamp?.founding ?? null) !== null;
  }

  #noteData(board: BoardId, { founding, isBlank }: Stamp): void {
    const isOfEarlierRelease = this.#hasInitialMembers && (founding === null || founding.isInherited);
    if (!isBlank && (settledIdOf(founding) !== null || isOfEarlierRelease)) this.#withData.add(board);
    else this.#withData.delete(board);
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
    if (!this.doubts.exist) this.#witness.note(stamp, clock.monotonicUs());
    return true;
  }

  get #saved(): number {
    return settledIdOf(this.#storage.founding) === null ? 0 : this.#storage.progress;
  }
}

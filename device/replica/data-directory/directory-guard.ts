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
import type { BootRecord, Exclusion, Storage } from "../../storage/index.ts";
import { boardOf } from "../../transport/message-codec.ts";
import type { PeerMessage, WentBack } from "../../transport/protocol.ts";
import type { Stamp } from "../../transport/stamp.ts";
import type { BoardId } from "../identity.ts";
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
  /** The exclusion that is stored, or on its way to the disk. */
  #exclusion: Exclusion;

  constructor(raft: Raft, { boot, storage, witness, doubts }: OwnDirectory, settings: ReplicaSettings) {
    this.identity = new IdentityAgreement(raft, settings, storage.founding);
    this.doubts = doubts;
    this.removal = new Removal(raft, storage, witness, settings);
    this.successors = new Successors(raft, storage, settings);
    this.#exclusion = storage.exclusion;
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
    return Object.assign(stamp, removed && { removed }, this.successors.stampFields(stamp.founding));
  }

  /** A board of the cluster that has replaced this one, from the moment at which that is durable; otherwise `null`. */
  get replacedBy(): BoardId | null {
    const { exclusionInEffect } = this.#settings.memberRules;
    return exclusionInEffect(this.#storage.exclusion.successor, this.successors.successor)?.board ?? null;
  }

  /** See `Successors.isPausing`. */
  get isPausing(): boolean {
    return this.successors.isPausing;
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
    if (this.replacedBy !== null)
      return `another cluster has replaced this board's, which stays stopped unless you run "adrift recover --from ${this.#settings.board}"`;
    if (this.successors.awaitsAnswer) return "this board's restored cluster has just met the one that it would replace";
    if (this.isPausing) return "this board has just met a restored cluster that may have replaced its own";
    if (this.removal.isRemoved) return "an operator has removed this board from the members";
    const { memberRules, boards } = this.#settings;
    // Without a quorum, this disk of a restored cluster has replaced nothing.
    const replaces = this.#replacedStrangers.size > 0 && this.successors.claimOf(this.identity.founding) !== undefined;
    const replaced = replaces ? this.#replacedStrangers.size : 0;
    const isOutsider = memberRules.isOutnumbered(this.strangers.size, replaced, boards.length);
    return isOutsider ? "this board's card belongs to another cluster of the same name" : null;
  }

  /** Whether the voters come from `board.yaml`, because neither the boot record nor the log names them. */
  get lacksVoters(): boolean {
    return !this.#hasInitialMembers && this.#raft.configurationIndex === 0;
  }

  /** Checks another board's stamp. */
  check(board: BoardId, theirs: Stamp): "fits" | "foreign" | "outdated" {
    if (this.doubts.exist) this.doubts.contact(board, theirs.life);
    if (!this.noteReports(board, theirs)) {
      this.#noteStranger(board, theirs);
      return "foreign";
    }
    this.strangers.delete(board);
    this.#replacedStrangers.delete(board);
    if (this.#raft.lastIndex === 0) this.#noteData(board, theirs);
    if (!this.#isUpToDate(board, theirs)) return "outdated";
    this.successors.notePeer(board, theirs);
    return "fits";
  }

  /** Notes the successors and removals in a stamp, which may be an old one. Returns whether it is from this cluster. */
  noteReports(board: BoardId, stamp: Stamp): boolean {
    const own = this.#directoryStamp;
    const isSameCluster = this.#settings.memberRules.isSameCluster(own, stamp);
    if (!this.#isReplaceable) this.successors.noteBeforeJoining(board, stamp);
    else if (!isSameCluster) this.successors.noteStranger(board, stamp, own.founding);
    else if (stamp.successor !== undefined) this.successors.noteReport(stamp, this.#isOlderCopy(stamp));
    if (!isSameCluster) return false;
    this.identity.complete(stamp.founding);
    this.removal.note(stamp, own);
    return true;
  }

  /** Notes the stamp of another process under this board's name. A copy of this data directory has nothing to report. */
  noteTwin(stamp: Stamp): void {
    if (!this.#settings.memberRules.isSameCluster(this.#directoryStamp, stamp))
      this.noteReports(this.#settings.board, stamp);
  }

  /** The exclusion, once after each change. The caller saves it, and it takes effect when it is durable. */
  takeUnsavedExclusion(): Exclusion | null {
    this.successors.endPauseIfDue();
    const removal = this.removal.report;
    const { successor } = this.successors;
    if (removal === this.#exclusion.removal && successor === this.#exclusion.successor) return null;
    this.#exclusion = { ...(removal && { removal }), ...(successor && { successor }) };
    return this.#exclusion;
  }

  /** Whether the core may get a message from a data directory with this stamp. */
  admits(message: PeerMessage, stamp: Stamp): boolean {
    const fit = this.check(boardOf(message.from), stamp);
    if (fit !== "fits") return fit === "outdated" && isProbe(message);
    if (this.replacedBy !== null || this.isPausing || this.#wouldJoinReplaced(stamp)) return false;
    if (stamp.isBlank !== true || (message.type !== "voteReply" && message.type !== "preVoteReply")) return true;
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
    this.successors.gone(board);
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
  #wouldJoinReplaced(stamp: Stamp): boolean {
    return !this.#isReplaceable && this.successors.hasSeenSuccessorOf(stamp.founding);
  }

  #noteData(board: BoardId, { founding, isBlank }: Stamp): void {
    const isOfEarlierRelease = this.#hasInitialMembers && (founding === null || founding.isInherited);
    if (!isBlank && (settledIdOf(founding) !== null || isOfEarlierRelease)) this.#withData.add(board);
    else this.#withData.delete(board);
  }

  #isUpToDate(board: BoardId, stamp: Stamp): boolean {
    const { wire, clock } = this.#settings;
    if (settledIdOf(this.identity.founding) === null) return true;
    if (this.#isOlderCopy(stamp)) {
      // The stamp may also be a late one of a process that has ended. Its successor ignores the notice.
      wire.send(board, { type: "wentBack", from: this.#raft.id, to: stamp.member, life: stamp.life });
      return false;
    }
    if (!this.doubts.exist) this.#witness.note(stamp, clock.monotonicUs());
    return true;
  }

  /** Whether this board has seen a later state of the sender's data directory than its process started with. */
  #isOlderCopy({ member, life, started }: Stamp): boolean {
    const founding = settledIdOf(this.identity.founding);
    const seen = founding === null ? undefined : this.#witness.sightingsIn(founding).get(member);
    return seen !== undefined && seen.life !== life && this.#settings.memberRules.hasGoneBack(started, seen.saved);
  }

  get #saved(): number {
    return settledIdOf(this.#storage.founding) === null ? 0 : this.#storage.progress;
  }
}

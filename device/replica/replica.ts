/**
 * A replica: consensus, storage, machines, sessions and requests in one synchronous loop.
 *
 * The host, a simulated or a real board, calls in with messages, requests and the passing of time. Disk operations
 * complete by callbacks. After each input the replica drains and executes the core's effects. It has no promises and no
 * timers, so the host alone determines the order of events.
 */

import { settledIdOf } from "../cluster-identity.ts";
import { createMachineHost, type MachineHost, type StatePart, UnknownMachine } from "../machine/host.ts";
import { type Effects, type Entry, InvariantViolation, LostEntries, type Raft, type Save } from "../raft/index.ts";
import { declareIncomplete, emptyBatch } from "../storage/index.ts";
import type { BoardStatus } from "../transport/envelope.ts";
import { boardOf } from "../transport/message-codec.ts";
import type { Administration, PeerMessage, Request } from "../transport/protocol.ts";
import type { Stamp } from "../transport/stamp.ts";
import { DamagedDirectory } from "./data-directory/damaged-directory.ts";
import { Doubts } from "./data-directory/doubts.ts";
import { Witness } from "./data-directory/witness.ts";
import type { Handover } from "./handover.ts";
import { HeldMessages } from "./held-messages.ts";
import type { ReplicaEvent, Status, Via, Wire } from "./host.ts";
import { type BoardId, createIncarnation } from "./identity.ts";
import { IncomingSnapshot } from "./incoming-snapshot.ts";
import { onBoardGone, onForward, onMessage, onStampedMessage, onWake } from "./inputs.ts";
import { promoteLearners } from "./members.ts";
import { open } from "./opening.ts";
import type { Quota } from "./quota.ts";
import { assemble, type Opened, type Running } from "./running.ts";
import type { ReplicaSettings } from "./settings.ts";

/** Counts that all return to 0 in a quiet, healthy cluster. */
type Pending = Readonly<Record<string, number> & { requests: number }>;

/** The fields of the last published status. A new status is published only when one of them changes. */
type Published = Pick<Status, "role" | "term" | "leader"> & {
  readonly whyNotServing: string | null;
  /** The number of removed boards in the stamp. They stop serving when they receive it. */
  readonly removals: number;
  /** Likewise for a stray disk. */
  readonly stray?: string | undefined;
};

/** One board's replica during one boot. Create a new one for the next boot. */
export class Replica {
  readonly #settings: ReplicaSettings;
  readonly #machines: MachineHost;
  /** The last quota that each other board has reported during this boot. It still counts while that board is down. */
  readonly #reportedQuotas = new Map<BoardId, number>();
  readonly #incomingSnapshot: IncomingSnapshot;
  readonly #held = new HeldMessages();
  readonly #doubts: Doubts;
  /** The stamps that arrived while the disk was being read. Empty afterwards. */
  readonly #earlyStamps = new Map<BoardId, Stamp>();
  #running: Running | null = null;
  /** Exists from the discovery of damage until the erasure begins. */
  #damaged: DamagedDirectory | null = null;
  #stopped: string | null = null;
  #acceptsRequests = false;
  #isBatching = false;
  #published: Published = { role: "opening", term: 0, leader: null, whyNotServing: null, removals: 0 };

  constructor(settings: ReplicaSettings) {
    const doubts = new Doubts(settings);
    this.#doubts = doubts;
    const send: Wire["send"] = (board, message) => {
      if (!doubts.exist || message.type === "wentBack") settings.wire.send(board, message);
    };
    this.#settings = { ...settings, wire: { ...settings.wire, send } };
    const { machines, options, sessionRules } = settings;
    this.#machines = createMachineHost({ machines, limits: options.sessions, sessionRules, isComplete: true });
    this.#incomingSnapshot = new IncomingSnapshot(this.#machines);
  }

  /** Opens the disk, then joins the cluster. */
  start(): void {
    const { disk, peersDisk, cluster, board, options, random } = this.#settings;
    const settings = {
      disk,
      cluster,
      board,
      storage: options.storage,
      onPart: (number: number, part: StatePart) => this.#attempt(() => this.#incomingSnapshot.restore(number, part)),
      createMember: () => createIncarnation(board, random.between(1, 0x1_0000_0000)),
      rejoinAfterDamage: options.rejoinAfterDamage,
    };
    const witness = new Witness(peersDisk ?? disk);
    // Both are read at the same time, and the later one starts the replica.
    let isWitnessRead = false;
    let run: (() => void) | null = null;
    const afterWitness = (step: () => void): void => {
      run = step;
      if (isWitnessRead) step();
    };
    witness.load(() => {
      isWitnessRead = true;
      run?.();
    });
    open(settings, {
      damaged: (damage) => this.#emit({ type: "damaged", damage }),
      erasable: (place, erase) =>
        afterWitness(() => {
          this.#damaged = new DamagedDirectory(this.#settings, witness.founding, place, () => {
            this.#damaged = null;
            erase();
          });
        }),
      reborn: (member) => this.#emit({ type: "reborn", member }),
      ready: (storage, boot, recovered) =>
        afterWitness(() => this.#attempt(() => this.#run({ storage, witness, doubts: this.#doubts, boot, recovered }))),
      failed: (reason) => this.#stop(reason),
    });
  }

  /** The consensus core, for inspection only; `null` until the disk is open. */
  get raft(): Raft | null {
    return this.#running?.raft ?? null;
  }

  /** The machines, for inspection only; `null` until the disk is open. */
  get machines(): MachineHost | null {
    return this.#running === null ? null : this.#machines;
  }

  /** This board's stamp, the boards of other clusters, and whether it pauses before one; `null` until the disk is open. */
  get guard(): {
    readonly stamp: Stamp;
    readonly strangers: ReadonlySet<BoardId>;
    readonly isPausing?: boolean;
  } | null {
    return this.#running?.guard ?? this.#damaged;
  }

  /** The fields of a status that show why this board waits with its data directory. */
  get waiting(): Pick<BoardStatus, "doubtedBy" | "damage" | "replacedBy" | "isRemoved"> {
    if (this.#damaged !== null) return { damage: this.#damaged.damage };
    if (this.#running === null) return {};
    const { doubts, replacedBy, removal } = this.#running.guard;
    return {
      ...(doubts.exist && { doubtedBy: doubts.boards }),
      ...(replacedBy !== null && { replacedBy }),
      ...(removal.isRemoved && { isRemoved: true }),
    };
  }

  /** Why this board must serve no client of any service; `null` if it may, and until the disk is open. */
  get whyNotServing(): string | null {
    return this.#running?.guard.whyNotServing ?? null;
  }

  /** The id of the cluster; `null` until it is settled and on this disk. */
  get founding(): string | null {
    return settledIdOf(this.#running?.storage.founding ?? null);
  }

  /** The quota that this board applies as the leader; `null` until the disk is open. */
  get quota(): Pick<Quota, "bytes"> | null {
    return this.#running?.quota ?? null;
  }

  /** Takes requests for Raft's leadership; `null` until the disk is open. */
  get handover(): Pick<Handover, "requested"> | null {
    return this.#running?.handover ?? null;
  }

  /** The size and the limits of the cluster, for gateways. */
  get cluster() {
    const { quotaBytes, raft } = this.#settings.options;
    return {
      voters: this.raft?.configuration.voters.length ?? 0,
      stateBytes: this.#machines.sizeBytes(),
      quotaBytes: this.quota?.bytes ?? quotaBytes,
      electionTimeoutMaxUs: raft.electionTimeoutMaxUs,
    };
  }

  /** The highest index that is known to be committed. This board's log may end before it. */
  get knownCommitIndex(): number {
    return Math.max(this.#running?.announcedCommit ?? 0, this.raft?.commitIndex ?? 0);
  }

  /** What this replica holds beside the core's `pending`; `null` until the disk is open. */
  get pending(): Pending | null {
    if (this.#running === null) return null;
    return {
      ...this.#running.requests.pending,
      outgoingSnapshots: this.#running.outgoingSnapshots.size,
      snapshotsBeingRestored: Number(this.#incomingSnapshot.isUnfinished),
      savesWithHeldMessages: this.#held.size,
    };
  }

  get status(): Status {
    const { raft } = this;
    const role = this.#role;
    if (raft === null) {
      const member = this.#settings.board;
      return { member, role, term: 0, leader: null, commitIndex: 0, appliedIndex: 0, lastIndex: 0 };
    }
    const { id: member, term, leader, commitIndex, appliedIndex, lastIndex } = raft;
    return { member, role, term, leader, commitIndex, appliedIndex, lastIndex };
  }

  /** When `wake` must next be called, on the monotonic clock, if there is no other input before. */
  nextWakeUs(): number {
    if (this.#damaged !== null) return this.#damaged.probe.nextAtUs;
    if (this.#running === null || this.#stopped !== null) return Number.POSITIVE_INFINITY;
    const { raft, joining, upkeep, guard } = this.#running;
    return Math.min(raft.nextDeadline(), joining.nextAtUs, upkeep.nextAtUs, guard.doubts.nextAtUs);
  }

  /**
   * Handles several inputs as one. Executes the effects only once, after `addInputs` has returned, so that requests
   * which arrive together share one save and one message.
   */
  batch(addInputs: () => void): void {
    if (this.#isBatching) {
      addInputs();
      return;
    }
    this.#isBatching = true;
    try {
      addInputs();
    } finally {
      this.#isBatching = false;
    }
    this.#input(noInput, null);
  }

  /** Handles expired deadlines. After a pause of this board, first pass in the messages that arrived meanwhile. */
  wake(): void {
    this.#damaged?.probe.wake(this.#settings.clock.monotonicUs());
    this.#input(onWake, null);
  }

  /** Handles a message from another board. Without a stamp, the sender is trusted. */
  receive(message: PeerMessage, stamp?: Stamp): void {
    if (this.#damaged !== null) this.#damaged.receive(message);
    else if (stamp === undefined) this.#input(onMessage, message);
    else this.#input(onStampedMessage, { message, stamp });
  }

  /** Handles the stamp in a board's status, which also the boards get that exchange no messages with it. */
  stampReported(board: BoardId, stamp: Stamp): void {
    if (this.#running !== null) this.#input(({ guard }) => guard.check(board, stamp), null);
    else this.stampOverheard(board, stamp);
  }

  /** Handles the stamp in a retained status, or in that of an unlisted board. It counts only for successors and removals. */
  stampOverheard(board: BoardId, stamp: Stamp): void {
    if (this.#running !== null) this.#input(({ guard }) => guard.noteReports(board, stamp), null);
    else if (this.#damaged === null) this.#earlyStamps.set(board, stamp);
  }

  /** Handles the stamp of another running process under this board's name. */
  twinReported(stamp: Stamp): void {
    this.#input(({ guard }) => guard.noteTwin(stamp), null);
  }

  /** Call when a port has answered a client, which shows that this cluster is in use. */
  clientServed(): void {
    this.#running?.guard.successors.noteClient();
  }

  /** Handles a request from a client or an operator. */
  request(request: Request | Administration, via: Via): void {
    if (request.type === "command") this.clientServed();
    this.#input(({ requests }) => requests.handle(request, via), null);
  }

  /**
   * Handles a request of this board's own client, such as a gateway: at the leader at once, otherwise by a message to
   * the leader. Without a leader it is lost, and the client repeats it.
   */
  forward(request: Request): void {
    this.#input(onForward, request);
  }

  /** Handles a board's will, which a broker publishes when the process is gone. Shortens the wait for a new leader. */
  boardGone(board: BoardId): void {
    this.#input(onBoardGone, board);
  }

  /** Lets the election timeout pass now, for demonstrations. */
  timeOut(): void {
    this.#input(({ raft }) => raft.expireElectionTimer(), null);
  }

  /** Notes the quota that another board has reported for itself. */
  quotaReported(board: BoardId, bytes: number): void {
    this.#reportedQuotas.set(board, bytes);
  }

  /** Handles every input: sets the time, passes the input on and executes the effects. */
  #input<Input>(handle: (running: Running, input: Input) => void, input: Input): void {
    const running = this.#running;
    if (running === null) return;
    this.#attempt(() => {
      running.raft.setTime(this.#settings.clock.monotonicUs());
      handle(running, input);
      if (!this.#isBatching) this.#settle(running);
    });
  }

  /** Runs a step unless this replica has stopped. A violated invariant or an unknown machine stops it; other errors are thrown. */
  #attempt(step: () => void): void {
    if (this.#stopped !== null) return;
    try {
      step();
    } catch (error) {
      if (error instanceof LostEntries && this.#running !== null) this.#abandonDisk(this.#running, error);
      else if (error instanceof InvariantViolation) this.#stop(error.message, error.invariant);
      else if (error instanceof UnknownMachine) this.#stop(error.message);
      else throw error;
    }
  }

  /** Marks the disk as damaged, so that it is not used again under this identity. */
  #abandonDisk({ boot }: Running, { invariant, detail }: LostEntries): void {
    const cure = this.#settings.options.rejoinAfterDamage
      ? "It rejoins at its next start."
      : "Put its latest disk back, or move its data directory aside and start it, so that it rejoins.";
    const reason = `The disk has lost entries that this board had acknowledged: ${detail}. The other boards work without it. ${cure}`;
    this.#stopped = reason;
    declareIncomplete(this.#settings.disk, boot, () => this.#emit({ type: "stopped", reason, invariant }));
  }

  #stop(reason: string, invariant: string | null = null): void {
    if (this.#stopped !== null) return;
    this.#stopped = reason;
    this.#emit({ type: "stopped", reason, invariant });
  }

  #emit(event: ReplicaEvent): void {
    this.#settings.observer.event(event);
  }

  #run(stored: Omit<Opened, "machines" | "reportedQuotas">): void {
    const { boot, recovered } = stored;
    const opened = { machines: this.#machines, reportedQuotas: this.#reportedQuotas, ...stored };
    this.#running = assemble(this.#settings, opened);
    const { raft, guard } = this.#running;
    for (const [board, stamp] of this.#earlyStamps) guard.noteReports(board, stamp);
    this.#earlyStamps.clear();
    if (recovered.snapshot !== null) this.#settings.observer.restored(recovered.snapshot);
    this.#emit({ type: "opened", member: boot.member, lastIndex: raft.lastIndex, tornTail: recovered.tornTail });
    this.wake();
  }

  /** Executes the effects of an input. This creates no new input for the core, so one drain is enough. */
  #settle(running: Running): void {
    const { raft, requests, commitNotices } = running;
    this.#promote(raft);
    running.guard.identity.lead();
    if (running.guard.lacksVoters) raft.recordMembers();
    running.handover.review();
    const effects = raft.drain();
    if (effects !== null) this.#execute(running, effects);
    this.#saveIdentity(running);
    this.#saveExclusion(running);
    for (const notice of commitNotices.due(effects?.send ?? [])) this.#settings.wire.send(boardOf(notice.to), notice);
    running.outgoingSnapshots.release();
    if (!raft.isReceivingSnapshot) this.#incomingSnapshot.abandon();
    const leads = raft.role === "leader";
    // The only voter of a replaced cluster stays its leader, and shares the topic of requests with the successor's.
    const acceptsRequests = leads && running.guard.successors.successor === undefined;
    if (acceptsRequests !== this.#acceptsRequests) {
      this.#acceptsRequests = acceptsRequests;
      this.#settings.wire.takeRequests(acceptsRequests);
    }
    // Not only after a change: a board may win, propose and be deposed within one batch.
    if (!leads) requests.leadershipLost();
    if (raft.leader === null) requests.leaderLost();
    this.#publishIfChanged(running);
  }

  #execute(running: Running, effects: Effects): void {
    const { observer, wire } = this.#settings;
    const { requests, compaction, outgoingSnapshots } = running;
    for (const message of effects.send) wire.send(boardOf(message.to), message);
    for (const message of effects.parts) {
      const part = outgoingSnapshots.complete(message);
      if (part !== null) wire.send(boardOf(part.to), part);
    }
    if (effects.save !== null) this.#save(running, effects.save);
    for (const event of effects.events) observer.event(event);
    if (effects.held.length > 0) this.#held.hold(effects.heldUntil, effects.held);
    if (effects.restore !== null) {
      observer.restored(effects.restore);
      compaction.restored();
    }
    for (const entry of effects.apply) this.#apply(running, entry);
    for (const read of effects.reads) requests.readDone(read);
    if (effects.apply.length > 0 || effects.restore !== null || effects.reads.length > 0) requests.answerReads();
    if (effects.apply.length === 0) return;
    compaction.applied(effects.apply.length);
    compaction.takeIfDue(
      (snapshot) => observer.compacted(snapshot),
      ({ index }) => this.#emit({ type: "compacted", index }),
    );
  }

  #save(running: Running, save: Save): void {
    this.#settings.observer.saving(save);
    for (const part of save.parts) this.#incomingSnapshot.restore(part.part, part);
    const founding = running.guard.identity.takeUnsaved();
    running.storage.save(founding === null ? save : { ...save, founding }, (result) => {
      if (result.ok) this.#input(this.#onSaved, save.id);
      else this.#stop(result.error.message);
    });
  }

  /** Saves a new identity for which the core had no save. */
  #saveIdentity({ guard, storage }: Running): void {
    const founding = guard.identity.takeUnsaved();
    if (founding === null) return;
    storage.save({ ...emptyBatch, founding }, (result) => {
      if (!result.ok) this.#stop(result.error.message);
    });
  }

  #saveExclusion({ guard, storage }: Running): void {
    const exclusion = guard.takeUnsavedExclusion();
    if (exclusion === null) return;
    storage.saveExclusion(exclusion, (result) => {
      if (result.ok) this.#input(noInput, null);
      else this.#stop(result.error.message);
    });
  }

  readonly #onSaved = ({ raft }: Running, saveId: number): void => {
    this.#settings.observer.saved(saveId);
    this.#held.release(saveId, this.#settings.wire);
    raft.saved(saveId);
  };

  #apply({ requests, upkeep }: Running, entry: Entry): void {
    const applied =
      entry.kind === "command" ? this.#machines.apply(entry.index, entry.data, requests.keptFor(entry)) : null;
    this.#settings.observer.applied(entry, applied);
    upkeep.applied(entry.index);
    requests.applied(entry, applied);
  }

  #promote(raft: Raft): void {
    const { options, clock, memberRules: rules } = this.#settings;
    if (raft.role !== "leader" || raft.configuration.learners.length === 0) return;
    promoteLearners(raft, clock.monotonicUs(), options.raft.electionTimeoutMinUs, rules);
  }

  #publishIfChanged({ raft, guard }: Running): void {
    const role = this.#role;
    const { term, leader } = raft;
    const last = this.#published;
    const { whyNotServing } = guard;
    const removals = guard.removal.committed?.boards.length ?? 0;
    const hasSameRole = role === last.role && term === last.term && leader === last.leader;
    const { stray } = guard.successors;
    if (hasSameRole && whyNotServing === last.whyNotServing && removals === last.removals && stray === last.stray)
      return;
    if (role === "joining" && last.role !== role)
      this.#emit({ type: "joining", member: raft.id, board: this.#settings.board });
    this.#published = { role, term, leader, whyNotServing, removals, stray };
    this.#settings.wire.publishStatus(this.status);
  }

  get #role(): Status["role"] {
    if (this.#stopped !== null) return "stopped";
    if (this.#running === null) return "opening";
    return this.#running.joining.isAsking ? "joining" : this.#running.raft.role;
  }
}

function noInput(): void {}

/**
 * One disk goes bad at the worst moment: it is part of a bare majority that has acknowledged writes, and then all boards
 * restart. The boards that missed these writes may meet the bad one before an intact one is back. Afterwards each board leads in
 * turn. The invariants and the history show whether anything was lost.
 */

import { isVoter, type LogIndex } from "../../../device/raft/index.ts";
import { type Random, shuffled } from "../../../device/random.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { World } from "../../cluster/world.ts";
import { hasForeignData } from "../../cluster/world-settings.ts";
import { agree, agreementWithinUs, awaitAgreement, describe } from "../liveness.ts";
import type { LivenessFailure } from "../violation.ts";
import { changeFiles, copyFiles, damaged, exchanged, type FileSet, type Files, type Harm } from "./harms.ts";

/** `intact` boards have all writes. Those that are `behind` were off during the last ones. */
export const groups = ["bad", "intact", "behind"] as const;

/** What happens to which disk. Plain data. */
export type BadDisk = {
  readonly files: FileSet;
  readonly harm: Harm;
  /** `leader`, `follower`, or a service's target. */
  readonly target: string;
  /** Whether the board runs on for a while with the harm. */
  readonly isRunning: boolean;
  /** The order in which the boards return. */
  readonly order: readonly (typeof groups)[number][];
};

const cannotLead = { demand: "each board can lead" };
const second = 1_000_000;
/** Within this time, boards store how far the others have come: at the first message after 5 s, which a slow heartbeat delays. */
export const witnessUs = 6.2 * second;
/** More entries than an election and the return of a board add by themselves. */
const newEntriesMin = 50;

/** Checks a healed cluster. Demands nothing of one in which a board has no vote, or that does not settle. */
export function demandSurvivalOfBadDisk(world: World, disk: BadDisk): LivenessFailure | null {
  const check = new BadDiskCheck(world, disk);
  const unmet = check.begin() ? check.run() : null;
  if (unmet === null) return null;
  const detail = `${disk.files.name} of one board: ${disk.harm}; ${describe(world)}`;
  return { ...unmet, withinUs: agreementWithinUs, detail };
}

/** A disk that has served since its start is not given up on one board's word (decision 0052). The operator replaces it. */
function waitsForOperator({ replica }: SimBoard): boolean {
  const stamp = replica?.guard?.stamp;
  return replica?.waiting.doubtedBy?.length === 1 && stamp !== undefined && stamp.saved > stamp.started;
}

class BadDiskCheck {
  readonly #world: World;
  readonly #disk: BadDisk;
  readonly #random: Random;
  /** The end of the leader's log when the present wait first compared the boards; `null` before that. */
  #awaitedIndex: LogIndex | null = null;

  constructor(world: World, disk: BadDisk) {
    this.#world = world;
    this.#disk = disk;
    this.#random = world.random.fork("bad card");
  }

  /** Returns whether all boards have all data. */
  begin(): boolean {
    const world = this.#world;
    for (const client of world.clients) client.stopWork();
    const hasPinned = (): boolean => (world.leader?.replica?.raft?.configuration.pinned.length ?? 0) > 0;
    if (!this.#until(() => hasPinned() || this.#isWhole()) || hasPinned() || world.boards.length < 3) return false;
    // Earlier damage shows only at the next start, and would then make a second disk bad.
    const harmed = world.boards.filter((board) => world.lostDisks.has(world.invariants.memberOf(board)));
    return harmed.every(({ name }) => {
      world.crash(name);
      world.start(name);
      world.runFor(this.#failoverUs);
      return this.#until(() => this.#isWhole());
    });
  }

  /** Returns the demand that is not met, or `null`. */
  run(): Pick<LivenessFailure, "demand"> | null {
    const world = this.#world;
    const { files, harm, isRunning, order } = this.#disk;
    const bad = this.#choose();
    const others = shuffled(
      world.boards.filter((board) => board !== bad),
      this.#random,
    );
    const minority = Math.floor(others.length / 2);
    const boards = { bad: [bad], behind: others.slice(0, minority), intact: others.slice(minority) };
    const older = harm === "from an older copy" ? this.#copyAndGoOn(bad) : null;
    if (older === undefined) return cannotLead;
    if (!files.isTraceless) {
      for (const { name } of boards.behind) world.crash(name);
      this.#work(this.#failoverUs);
    }
    if (isRunning) {
      this.#harm(bad, older);
      if (!files.isTraceless) this.#work(second / 2);
    }
    for (const { name } of world.boards) world.crash(name);
    if (!isRunning) this.#harm(bad, older);
    for (const [place, group] of order.entries()) {
      for (const { name } of boards[group]) world.start(name);
      world.runFor(place === 0 ? second / 4 : this.#failoverUs);
    }
    const unmet = this.#demandRecovery(bad);
    if (unmet === null || !waitsForOperator(bad)) return unmet;
    world.wipe(bad.name);
    world.start(bad.name);
    return this.#demandRecovery(bad);
  }

  #demandRecovery(bad: SimBoard): Pick<LivenessFailure, "demand"> | null {
    if (!this.#recovers(bad)) return { demand: "all boards recover from a bad card" };
    return this.#world.boards.every((board) => this.#leadsEverything(board)) ? null : cannotLead;
  }

  #choose(): SimBoard {
    const { boards, leader, services } = this.#world;
    const { target } = this.#disk;
    const named = boards.find(({ name }) => name === services.boardOf(target));
    return named ?? this.#random.pick(boards.filter((board) => (board === leader) === (target === "leader")));
  }

  /** Copies the files, and lets all boards see a later state of their disk. `undefined` if it cannot lead for that. */
  #copyAndGoOn(board: SimBoard): Files | undefined {
    const world = this.#world;
    const first = world.leader ?? board;
    const older = this.#copy(world, board);
    const other = world.boards.find((each) => each !== board) ?? board;
    if (!this.#leads(other) || !this.#leads(board)) return undefined;
    world.runFor(witnessUs);
    return this.#leads(first) ? older : undefined;
  }

  #harm(board: SimBoard, older: Files | null): void {
    const world = this.#world;
    const { files, harm } = this.#disk;
    const member = world.invariants.memberOf(board);
    const others = older ?? this.#filesFromElsewhere(board);
    const count = changeFiles(board, member, files, (own, place) =>
      others === null ? damaged(own, harm, this.#random) : exchanged(own, others[place]),
    );
    if (files.folders.includes("log")) {
      world.lostDisks.add(member);
      world.invariants.lostFlush(member);
    }
    for (const part of world.services.parts) part.harmed?.(board);
    if (count > 0) world.noteFault(`${files.name} of ${board.name}: ${harm}`, true);
  }

  #filesFromElsewhere({ name, index }: SimBoard): Files | null {
    const world = this.#world;
    const { harm, files, isRunning } = this.#disk;
    const neighbour = world.boards.at(index - 1);
    if (harm === "from another board" && neighbour !== undefined) return this.#copy(world, neighbour);
    if (harm !== "from another cluster") return null;
    // Without an identity, only a whole log can be recognized as foreign.
    const isWholeLog = files.pattern === "" && files.folders.includes("log") && !isRunning;
    const foreign = world.createForeignWorld(isWholeLog && this.#random.chance(1, 2));
    foreign.powerOn();
    for (const client of foreign.clients) client.startWork();
    foreign.runFor(2 * this.#failoverUs);
    return this.#copy(foreign, foreign.board(name));
  }

  #copy({ invariants }: World, board: SimBoard): Files {
    return copyFiles(board, invariants.memberOf(board), this.#disk.files);
  }

  /** A board that refuses its disk, or is kept out, gets an empty one, as its log advises. */
  #recovers(bad: SimBoard): boolean {
    const world = this.#world;
    const bootsMax = bad.boots + 1;
    return this.#until(() => {
      const isRefused = bad.boots > bootsMax && bad.state === "crashed";
      if (isRefused || hasForeignData(bad)) {
        world.wipe(bad.name);
        world.start(bad.name);
      }
      return this.#isWhole();
    });
  }

  #leadsEverything(board: SimBoard): boolean {
    const world = this.#world;
    const steps = world.services.parts.flatMap((part) => part.leadAndRead?.(board, world.spareClient) ?? []);
    return this.#leads(board) && steps.every((isDone) => this.#until(isDone)) && this.#until(() => this.#isWhole());
  }

  #leads(board: SimBoard): boolean {
    const world = this.#world;
    return this.#until(() => {
      if (world.leader !== board) world.operator.transferLeadership(board.name);
      return world.leader === board && this.#haveCaughtUp();
    });
  }

  #isWhole(): boolean {
    const world = this.#world;
    const configuration = world.leader?.replica?.raft?.committedConfiguration;
    const votes = (board: SimBoard) => configuration && isVoter(configuration, world.invariants.memberOf(board));
    const areInSync = world.services.parts.every((part) => part.isInSync?.() ?? true);
    return world.boards.every(votes) && areInSync && this.#haveCaughtUp();
  }

  /** A service's clients keep writing, so the logs may never be equal. It then suffices that all boards apply new entries. */
  #haveCaughtUp(): boolean {
    const world = this.#world;
    const raft = world.leader?.replica?.raft;
    if (!raft || raft.configuration.votersOutgoing.length > 0) return false;
    this.#awaitedIndex ??= raft.lastIndex;
    const appliedIndex = Math.min(...world.boards.map(({ status }) => status?.appliedIndex ?? 0));
    return agree(world, world.boards) || appliedIndex >= this.#awaitedIndex + newEntriesMin;
  }

  /** Enough for an election, for the fencing of a silent board, and for some writes. */
  get #failoverUs(): number {
    const timeoutsUs = this.#world.boards.map(({ replica }) => replica?.cluster.electionTimeoutMaxUs ?? 0);
    return Math.max(1.8 * second, 3 * Math.max(...timeoutsUs));
  }

  #work(durationUs: number): void {
    const world = this.#world;
    for (const client of world.clients) client.startWork();
    world.runFor(durationUs);
    for (const client of world.clients) client.stopWork();
  }

  #until(condition: () => boolean): boolean {
    this.#awaitedIndex = null;
    return awaitAgreement(this.#world, this.#world.boards, condition);
  }
}

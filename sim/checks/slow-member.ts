/**
 * Liveness under load: a client keeps working, and one member's disk is steadily slower than the others.
 *
 * A cluster at rest hides every wait for a moving target, such as the leader's commit index or the start of its log. So
 * the load never pauses while the slow member gets a snapshot, completes a bare majority, joins anew and takes over.
 */

import { keyValueCall } from "../../device/client/key-value-call.ts";
import { isVoter, type LogIndex, type Raft } from "../../device/raft/index.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import type { World } from "../cluster/world.ts";
import { demandAgreement, describe } from "./liveness.ts";
import type { LivenessFailure } from "./violation.ts";

/** A disk and a load with which a correct cluster meets the demands. Plain data. */
export type SlowMember = {
  /** Added to each write to the disk. */
  readonly delayUs: number;
  readonly writeEveryUs: number;
  /** A member keeps up if it has applied all that was committed this long ago. */
  readonly lagUsMax: number;
  /** The number of keys of the load. Each fills a small part of a snapshot, so that transfers take long. Default: 24. */
  readonly keys?: number;
  /** The time limit for each demand. */
  readonly withinUs: number;
};

/** The demand that a cluster did not meet; `null` if it met all. */
type Unmet = Pick<LivenessFailure, "demand"> | null;

/** The most pending operations of the client: one read, and writes. */
const pendingMax = 8;
const usualKeys = 24;
const value = "x".repeat(64);

/** Checks a healed cluster at rest. Demands nothing of one that has no follower to spare. */
export function demandProgressUnderLoad(world: World, settings: SlowMember): LivenessFailure | null {
  const spare = world.boards.filter(
    (board) => board !== world.leader && votes(world, board) && world.mayLose(board.name),
  );
  if (spare.length === 0) return null;
  const slow = world.random.fork("slow member").pick(spare);
  slow.disk.setWriteDelay(settings.delayUs);
  const check = new SlowMemberCheck(world, slow, settings);
  const unmet = check.fallBehind() ?? check.completeMajority() ?? check.replaceDisk() ?? check.takeOver();
  if (unmet !== null) {
    return { ...unmet, withinUs: settings.withinUs, detail: `${slow.name} is the slow one; ${describe(world)}` };
  }
  slow.disk.setWriteDelay(0);
  return demandAgreement(world, world.boards);
}

/** The stages, in their order. Time passes only under load. */
class SlowMemberCheck {
  readonly #world: World;
  readonly #slow: SimBoard;
  readonly #settings: SlowMember;
  /** The cluster's commit index at each turn of the client. */
  readonly #committed: LogIndex[] = [];
  readonly #pending = { read: 0, write: 0 };
  readonly #answered = { read: 0, write: 0 };

  constructor(world: World, slow: SimBoard, settings: SlowMember) {
    this.#world = world;
    this.#slow = slow;
    this.#settings = settings;
  }

  /** The board misses entries that the leader then compacts. Ends as it begins to get the snapshot. */
  fallBehind(): Unmet {
    const world = this.#world;
    const slow = this.#slow;
    const missedIndex = world.invariants.committedIndex + this.#keys;
    world.crash(slow.name);
    if (!this.#loadUntil(() => (leaderOf(world)?.baseIndex ?? 0) > missedIndex)) {
      return { demand: "the log is compacted under load" };
    }
    world.start(slow.name);
    const follows = () => slow.replica?.raft?.isReceivingSnapshot === true || this.#keepsUp();
    return this.#loadUntil(follows) ? null : { demand: "a slow member catches up under load" };
  }

  /** All voters that the leader can spare fail, so each commit waits for the board. They are demoted, and come back. */
  completeMajority(): Unmet {
    const world = this.#world;
    const down = crashSpareVoters(world, this.#slow);
    const names = down.map(({ name }) => name);
    const term = leaderOf(world)?.term;
    const isDeposed = () => leaderOf(world)?.term !== term;
    const { read, write } = this.#answered;
    const isServed = () => this.#answered.read > read + 1 && this.#answered.write > write + pendingMax;
    if (!this.#loadUntil(() => isDeposed() || isServed())) return { demand: "a slow majority serves under load" };
    if (isDeposed()) return { demand: "a leader keeps its term with a slow majority" };
    const areDemoted = () => !down.some((board) => votes(world, board));
    const haveReturned = () => down.every((board) => votes(world, board));
    if (this.#loadUntil(areDemoted, () => world.operator.demoteMembers(names))) {
      for (const name of names) world.start(name);
      if (this.#loadUntil(haveReturned, () => world.operator.addMembers(names))) return null;
    }
    return { demand: "the members change under load" };
  }

  /** The board gets an empty disk. The others commit without it, and compact their logs meanwhile. */
  replaceDisk(): Unmet {
    const world = this.#world;
    const slow = this.#slow;
    // Boards may still use a configuration of the last stage, which has no voter to spare.
    if (this.#loadUntil(() => world.mayLose(slow.name))) world.wipe(slow.name);
    world.start(slow.name);
    if (!this.#loadUntil(() => this.#keepsUp())) return { demand: "a slow member catches up under load" };
    return this.#loadUntil(() => votes(world, slow)) ? null : { demand: "a slow learner becomes a voter under load" };
  }

  /** An operator asks the leader to hand over to the board. */
  takeOver(): Unmet {
    const world = this.#world;
    const slow = this.#slow;
    const ask = () => this.#keepsUp() && world.operator.transferLeadership(slow.name);
    return this.#loadUntil(() => world.leader === slow, ask) ? null : { demand: "a slow member takes over under load" };
  }

  get #keys(): number {
    return this.#settings.keys ?? usualKeys;
  }

  #keepsUp(): boolean {
    const { lagUsMax, writeEveryUs } = this.#settings;
    const goal = this.#committed.at(-Math.ceil(lagUsMax / writeEveryUs));
    return goal !== undefined && (this.#slow.replica?.raft?.appliedIndex ?? 0) >= goal;
  }

  /** Works at a steady rate until the condition holds, and repeats `request` meanwhile. Returns false after the time limit. */
  #loadUntil(condition: () => boolean, request?: () => void): boolean {
    const world = this.#world;
    const untilUs = world.nowUs + this.#settings.withinUs;
    while (!condition()) {
      if (world.nowUs >= untilUs || world.isStopped) return false;
      const turn = this.#committed.push(world.invariants.committedIndex);
      // The keys are not those of the workload, so the history does not need these operations.
      const key = `load${turn % this.#keys}`;
      if (this.#pending.write < pendingMax - 1) this.#submit({ op: "write", key, value });
      if (turn % pendingMax === 0 && this.#pending.read === 0) this.#submit({ op: "read", key });
      request?.();
      world.runFor(this.#settings.writeEveryUs);
    }
    return true;
  }

  #submit(operation: { op: "read"; key: string } | { op: "write"; key: string; value: string }): void {
    this.#pending[operation.op] += 1;
    this.#world.spareClient.submit(keyValueCall(operation), ({ type }) => {
      this.#pending[operation.op] -= 1;
      if (type === "ok") this.#answered[operation.op] += 1;
    });
  }
}

/** Kills as many voters as the leader can spare if it counts on `slow`. */
function crashSpareVoters(world: World, slow: SimBoard): readonly SimBoard[] {
  const down: SimBoard[] = [];
  for (const board of world.boards) {
    if (board === slow || board === world.leader || !votes(world, board)) continue;
    if (world.keepsQuorum([...down, board].map((each) => world.invariants.memberOf(each)))) down.push(board);
  }
  for (const { name } of down) world.crash(name);
  return down;
}

function leaderOf({ leader }: World): Raft | null {
  return leader?.replica?.raft ?? null;
}

/** Whether a board has a vote in the leader's committed configuration. */
function votes(world: World, board: SimBoard): boolean {
  const configuration = leaderOf(world)?.committedConfiguration;
  return configuration !== undefined && isVoter(configuration, world.invariants.memberOf(board));
}

/**
 * The hostile scheduler: chooses each step by looking at the boards. It mostly lets the cluster work, so that it reaches
 * deep states, and strikes when a board has just changed.
 */

import { isJoint, isVoter, type MemberId } from "../../device/raft/index.ts";
import type { Random } from "../../device/random.ts";
import type { Board } from "./board.ts";
import type { HostileCluster } from "./cluster.ts";
import { Network } from "./network.ts";
import { delivery } from "./sent-messages.ts";
import type { Input, Step } from "./steps.ts";
import { drawSwarmSettings, type Move, type SwarmSettings } from "./swarm-settings.ts";

const requests: readonly Move[] = ["propose", "propose", "propose", "read", "changeMembers"];
const lastMoves: readonly Move[] = ["propose", "read", "transfer", "transfer", "changeMembers", "leaveBehind", "pause"];

/** Drives one cluster. */
export class Scheduler {
  /** The steps so far, including one that has failed. */
  readonly steps: Step[] = [];
  readonly #cluster: HostileCluster;
  readonly #boards: readonly Board[];
  readonly #random: Random;
  readonly #swarm: SwarmSettings;
  readonly #network: Network;
  /** The boards whose disks complete no save. */
  #stalled: readonly Board[] = [];
  /** A board that has just changed, and the number of the step from which it is attacked. */
  #ambush: { readonly board: Board; readonly atStep: number } | null = null;

  constructor(cluster: HostileCluster, random: Random) {
    this.#cluster = cluster;
    this.#boards = [...cluster.boards.values()];
    this.#random = random;
    this.#swarm = drawSwarmSettings(random);
    this.#network = new Network(cluster.sentMessages, cluster.setup.boards, this.#swarm, random);
  }

  /** Executes about `count` steps. @throws {Broken} if a check fails. */
  run(count: number): void {
    const random = this.#random;
    const { moves, attacks, restlessness } = this.#swarm;
    while (this.steps.length < count) {
      if (this.#ambush !== null && this.#ambush.atStep <= this.steps.length) {
        const { board } = this.#ambush;
        for (let left = random.between(1, 7); left > 0; left -= 1) this.#move(random.pick(attacks), board);
        this.#ambush = null;
      } else if (random.chance(restlessness, 100)) this.#move(random.pick(moves), null);
      else if (!this.#work()) this.#passTime();
    }
    // The recovery loses all messages in flight, so it must end whatever these moves begin.
    this.#workFor(random.pick([0, 20 * this.#boards.length]));
    for (let left = random.between(0, 4); left > 0; left -= 1) {
      this.#move(random.pick(lastMoves), null);
      this.#workFor(random.between(0, 2 * this.#boards.length));
    }
  }

  /** Completes a save or delivers a message. Returns `false` if there is neither. */
  #work(): boolean {
    const random = this.#random;
    if (random.chance(this.#swarm.diskSpeed, 100) && this.#flush()) return true;
    const sent = this.#network.next();
    if (sent === null) return this.#flush();
    this.#execute(delivery(sent, this.#isBatched()));
    return true;
  }

  /** Completes saves and delivers messages, at most `count`, without letting time pass. */
  #workFor(count: number): void {
    for (let left = count; left > 0 && this.#work(); left -= 1);
  }

  #flush(): boolean {
    const saving = this.#boards.filter((board) => board.disk.pending.length > 0 && !this.#stalled.includes(board));
    if (saving.length === 0) return false;
    const board = this.#random.pick(saving);
    this.#input(board, { kind: "flush", saves: this.#random.between(1, board.disk.pending.length + 1) });
    if (board.disk.isCompacting && this.#random.chance(1, 2)) this.#input(board, { kind: "storeSnapshot" });
    return true;
  }

  /** Clocks need not agree, so mostly only one advances: that of a leader, or of a board that may become one. */
  #passTime(): void {
    const random = this.#random;
    const { heartbeatUs } = this.#cluster.setup.options;
    const us = random.between(heartbeatUs / 2, 3 * heartbeatUs);
    const leader = this.#anyLeader();
    if (random.chance(1, 10)) for (const board of this.#boards) this.#input(board, { kind: "tick", us });
    else if (leader === null) this.#move(random.pick(["timeOut", "timeOut", "heal"]), null);
    else if (random.chance(1, 2)) this.#input(leader, { kind: "tick", us });
    else this.#move(random.pick(this.#swarm.moves), null);
  }

  #leaders(): readonly Board[] {
    return this.#boards.filter(({ process }) => process.view.leads);
  }

  #anyLeader(): Board | null {
    const leaders = this.#leaders();
    return leaders.length === 0 ? null : this.#random.pick(leaders);
  }

  /** Makes a move at `victim`. Without one, requests mostly go to a board that leads, and faults to any. */
  #move(move: Move, victim: Board | null): void {
    const random = this.#random;
    const { boards, options } = this.#cluster.setup;
    const board = victim ?? random.pick(this.#boards);
    const leader = (victim === null && random.chance(9, 10) ? this.#anyLeader() : null) ?? board;
    switch (move) {
      case "propose":
        for (let left = random.pick([1, 1, 2, 5]); left > 0; left -= 1) {
          const sizes = random.chance(this.#swarm.largeCommands, 100) ? [300_000, 600_000] : [1, 1, 20, 100];
          this.#input(leader, { kind: "propose", bytes: random.pick(sizes) });
        }
        return;
      case "read":
        this.#input(random.pick([leader, board]), { kind: "read" });
        return;
      case "transfer":
      case "expedite":
        if (random.chance(1, 3)) this.#network.cut(board.id);
        this.#input(leader, { kind: move, to: board.id });
        return;
      case "changeMembers":
        this.#input(leader, drawChange(random, leader, boards));
        return;
      case "compact":
        for (const each of random.pick([[leader], [board], this.#boards])) this.#compact(each);
        return;
      case "forgetLeader":
        this.#input(board, { kind: move });
        return;
      case "replay":
        for (const sent of this.#network.old(board.id, board.raft.term)) {
          this.#execute(delivery(sent, this.#isBatched()));
        }
        return;
      case "restart":
        for (const each of random.chance(1, 10) ? this.#boards : [board]) {
          this.#input(each, { kind: "restart", records: random.pick([0, 0, 1, 2, 3, 1_000]) });
        }
        return;
      case "timeOut":
        this.#timeOut(board);
        return;
      case "pause":
        this.#input(board, { kind: "pause", us: random.pick([1, 1, 3, 11]) * options.electionTimeoutMaxUs });
        return;
      case "cut":
        this.#network.cut(random.pick([leader, board]).id);
        return;
      case "depose":
        this.#depose(leader);
        return;
      case "leaveBehind":
        this.#move(random.pick(["cut", "cut", "stall"]), board);
        this.#continueAndHeal();
        return;
      case "outdate":
        this.#outdate(leader);
        return;
      case "stall":
        this.#stalled = random.chance(1, 2) ? [board] : [board, random.pick(this.#boards)];
        return;
      case "heal":
        this.#stalled = [];
        if (random.chance(3, 4)) this.#network.heal();
        return;
      default:
        move satisfies never;
    }
  }

  /** The leader continues behind a cut while another one is elected, so that logs and members diverge. */
  #depose(leader: Board): void {
    const random = this.#random;
    this.#network.cut(leader.id, random.chance(2, 3));
    for (let left = random.between(1, 6); left > 0; left -= 1) this.#move(random.pick(requests), leader);
    this.#workFor(random.pick([0, 5 * this.#boards.length]));
    this.#timeOut(random.pick(this.#boards.filter((other) => other !== leader)));
    if (random.chance(1, 2)) this.#continueAndHeal();
  }

  /** The messages of a request arrive only after the leader has given up on them and has served further requests. */
  #outdate(leader: Board): void {
    const random = this.#random;
    const { boards, options } = this.#cluster.setup;
    this.#workFor(10 * boards.length);
    const request = random.pick<Move>([...requests, "transfer", "transfer"]);
    if (request === "transfer") this.#input(leader, { kind: request, to: random.pick(boards) });
    else this.#move(request, leader);
    const late = this.#network.intercept();
    const stepUs = options.electionTimeoutMinUs / 2;
    for (let leftUs = random.pick([0, stepUs, options.electionTimeoutMaxUs]); leftUs > 0; leftUs -= stepUs) {
      this.#input(leader, { kind: "tick", us: stepUs });
      this.#workFor(4 * boards.length);
    }
    for (let left = random.between(1, 4); left > 0; left -= 1) {
      this.#move(random.pick(["propose", "changeMembers", "changeMembers", "compact"]), leader);
      this.#workFor(6 * boards.length);
    }
    for (const sent of late) this.#execute(delivery(sent, this.#isBatched()));
  }

  /** The latest leader commits and mostly compacts entries that boards behind the fault lack, or have not acknowledged. */
  #continueAndHeal(): void {
    const random = this.#random;
    this.#workFor(20 * this.#boards.length);
    const [latest] = this.#leaders().toSorted((one, other) => other.raft.term - one.raft.term);
    if (latest === undefined) return;
    for (let left = random.between(0, 3); left > 0; left -= 1) {
      this.#move(random.pick(requests), latest);
      this.#workFor(random.pick([0, 2, 10]) * this.#boards.length);
    }
    if (random.chance(2, 3)) this.#compact(latest);
    this.#move("heal", null);
    this.#input(latest, { kind: "tick", us: this.#cluster.setup.options.heartbeatUs });
  }

  #compact(board: Board): void {
    const random = this.#random;
    this.#input(board, { kind: "compact", trailing: random.pick([0, 0, 1, 4]), stateBytes: random.pick([0, 1_000]) });
    if (random.chance(1, 2)) this.#input(board, { kind: "storeSnapshot" });
  }

  /** Lets a board's election timer run out, mostly after the followers have stopped to protect their leader. */
  #timeOut(board: Board): void {
    const { electionTimeoutMinUs, electionTimeoutMaxUs, leaseReads } = this.#cluster.setup.options;
    if (this.#random.chance(3, 4)) {
      for (const other of this.#boards) {
        if (other.raft.role === "follower") this.#input(other, { kind: "pause", us: electionTimeoutMinUs });
      }
    }
    // A lease must hold against the earliest election, which a hint causes.
    const isEarly = leaseReads && this.#random.chance(2, 3);
    if (isEarly) this.#input(board, { kind: "forgetLeader" });
    this.#input(board, { kind: "tick", us: isEarly ? electionTimeoutMinUs : electionTimeoutMaxUs });
  }

  #input({ id }: Board, input: Input): void {
    this.#execute({ board: id, isBatched: this.#isBatched(), ...input });
  }

  #isBatched(): boolean {
    return this.#random.chance(this.#swarm.batching, 100);
  }

  #execute(step: Step): void {
    const board = this.#cluster.boards.get(step.board);
    if (board === undefined) return;
    const before = milestoneOf(board);
    this.steps.push(step);
    this.#cluster.execute(step);
    if (this.#ambush !== null || milestoneOf(board) === before) return;
    const random = this.#random;
    if (random.chance(this.#swarm.ambush, 100)) {
      this.#ambush = { board, atStep: this.steps.length + random.pick([0, 0, 1, 3, 8, 20]) };
    }
  }
}

/** A number that changes when a board enters a term, wins it, or gets a new leader's entry, other members or a snapshot. */
function milestoneOf({ raft, process: { view } }: Board): number {
  const { term, leads, log } = view;
  return (
    term + log.term + log.configurationIndex + raft.snapshotIndex + Number(leads) + Number(raft.isReceivingSnapshot)
  );
}

/** Gives up to three boards another role, as far as the leader may accept it. */
function drawChange(random: Random, { raft: { configuration } }: Board, boards: readonly MemberId[]): Input {
  if (isJoint(configuration) && random.chance(3, 4)) return { kind: "leaveJoint" };
  const voters = new Set(configuration.voters);
  const learners = new Set(configuration.learners);
  for (let left = random.pick([1, 1, 2, 3]); left > 0; left -= 1) {
    const id = random.pick(boards);
    const mayVote = configuration.learners.includes(id);
    voters.delete(id);
    learners.delete(id);
    if (mayVote && random.chance(5, 6)) voters.add(id);
    else if (!mayVote && (!isVoter(configuration, id) || random.chance(1, 2))) learners.add(id);
  }
  return { kind: "changeMembers", voters: [...voters], learners: [...learners], autoLeave: random.chance(2, 3) };
}

/** The verbs that inject faults into a simulated bench, and heal them. */

import { cablesToSplit } from "../../hardware/bench.ts";
import { healPart } from "../checks/liveness.ts";
import type { BrokerLosses, Noise } from "../network/network-types.ts";
import { type Duration, durationUs } from "./harness-settings.ts";
import type { World } from "./world.ts";

/** Message loss, duplication and delay beyond what TCP allows. A missing setting means none. */
export type NoiseSettings = Partial<Noise>;

/** An expectation that was not met, or an invariant that was violated. The message contains the observed state. */
export class ScenarioFailure extends Error {
  override readonly name = "ScenarioFailure";
  readonly seed: string | number;
  /** The virtual time of the failure, in microseconds since the start. */
  readonly atUs: number;

  constructor(what: string, seed: string | number, atUs: number) {
    super(`${what} (seed ${seed}, at ${atUs / 1_000_000} s)`);
    this.seed = seed;
    this.atUs = atUs;
  }
}

/** A bench with fault injection. A name that the bench does not have throws a `RangeError`. */
export class BreakableBench {
  /** The simulated world, for access beyond these verbs. */
  readonly world: World;
  /** The seed of the run. */
  readonly seed: string | number;

  constructor(world: World, seed: string | number) {
    this.world = world;
    this.seed = seed;
  }

  /** The names of all boards. */
  get boards(): readonly string[] {
    return this.world.boards.map(({ name }) => name);
  }

  /** All boards except these. */
  others(...names: readonly string[]): readonly string[] {
    return this.boards.filter((name) => !names.includes(name));
  }

  /** Throws if an invariant was violated. The other verbs also check this. */
  expectLawful(): void {
    const { violation } = this.world;
    if (violation === null) return;
    const { invariant, board, detail, atUs } = violation;
    throw new ScenarioFailure(`${board} violated "${invariant}": ${detail}`, this.seed, atUs);
  }

  // Cables, switches, brokers

  /** Cuts cables by name. The name of a board or of a broker's machine selects all its cables. */
  cut(...names: readonly string[]): void {
    for (const cable of this.#cables(names)) this.#cutCable(cable, "both");
  }

  /** Heals cables, named as for `cut`. */
  heal(...names: readonly string[]): void {
    for (const cable of this.#cables(names)) {
      this.world.network.healCable(cable);
      this.world.noteFault(`cable ${cable} is whole`, false);
    }
  }

  /** Heals all cables, switches, brokers, disks and clocks, ends the noise, and starts or resumes all boards. */
  healAll(): void {
    healPart(this.world, this.world.boards);
    this.expectLawful();
  }

  /** Cuts cables so that this board and the others receive nothing from each other. */
  isolate(board: string): void {
    this.partition([board], this.others(board));
  }

  /**
   * Cuts cables so that no board receives anything from another group. With one broker, only the largest group keeps
   * its internal connections; use `wiring: "direct"`, or a bench with a trunk, to keep them in all groups.
   */
  partition(...groups: readonly (readonly string[])[]): void {
    for (const board of groups.flat()) this.world.board(board);
    for (const cable of cablesToSplit(this.world.bench, groups)) this.#cutCable(cable, "both");
  }

  /**
   * Cuts one direction: everything that `from` sends, everything that `to` receives, or with both named everything from
   * `from` to `to`, which requires a cable between the two. Healed like a cut.
   */
  oneWay({ from, to }: { readonly from?: string; readonly to?: string }): void {
    const cables = this.world.bench.cables.filter(({ ends }) =>
      [from, to].every((board) => board === undefined || ends.some(({ node }) => node === board)),
    );
    if (cables.length === 0 || (from === undefined && to === undefined)) {
      throw new RangeError(
        `No cable joins ${from ?? "?"} and ${to ?? "?"}: name one board, or wire the bench "direct".`,
      );
    }
    for (const { name, ends } of cables) {
      const isFromFirst = from === undefined ? ends[0].node !== to : ends[0].node === from;
      this.#cutCable(name, isFromFirst ? "fromFirstEnd" : "fromSecondEnd");
    }
  }

  /** Loses, duplicates or delays messages from brokers to subscribers, with probabilities in parts per million. */
  noise(settings: NoiseSettings): void {
    const none = { lossPpm: 0, duplicationPpm: 0, delayPpm: 0, delayUsMax: 1 };
    this.world.network.setNoise({ ...none, ...settings });
    this.world.noteFault("the network is noisy", true);
  }

  /** Ends the noise. */
  quiet(): void {
    this.world.network.setNoise(null);
    this.world.noteFault("the network is quiet", false);
  }

  /** Cuts the power of a switch, and so every path over it. */
  switchOff(name: string): void {
    this.world.network.switchOff(name);
    this.world.noteFault(`${name} is off`, true);
  }

  /** Restores the power of a switch. */
  switchOn(name: string): void {
    this.world.network.switchOn(name);
    this.world.noteFault(`${name} is on`, false);
  }

  /** Ends a broker's process. By default it loses its sessions and retained messages. */
  brokerDown(name: string, losses: BrokerLosses = { losesSessions: true, losesRetained: true }): void {
    this.world.network.crashBroker(name, losses);
    this.world.noteFault(`broker ${name} is gone`, true);
  }

  /** Restarts a broker's process; its clients reconnect. */
  brokerUp(name: string): void {
    this.world.network.restartBroker(name);
    this.world.noteFault(`broker ${name} is back`, false);
  }

  // Boards

  /** Kills the process. Everything written to disk, flushed or not, remains. */
  crash(board: string): void {
    this.world.crash(board);
  }

  /** Cuts the power: writes that were not flushed may be lost, torn or reordered. */
  powerCut(board: string): void {
    this.world.powerCut(board);
  }

  /** Starts a board after `crash`, `powerCut`, `wipe` or `loseFlush`. */
  restart(board: string): void {
    this.world.start(board);
  }

  /** Pauses the process, which does not notice it. */
  pause(board: string): void {
    this.world.pause(board);
  }

  /** Resumes the process, which then receives everything that arrived meanwhile. */
  resume(board: string): void {
    this.world.resume(board);
    this.expectLawful();
  }

  /** Cuts the power and inserts an empty disk. */
  wipe(board: string): void {
    this.world.wipe(board);
  }

  /** Kills the process and loses the last 512 bytes of its log, although the disk had reported them as flushed. */
  loseFlush(board: string): void {
    this.world.loseFlush(board);
  }

  /** Flips a bit on the disk. The board detects it at its next start. */
  rot(board: string): void {
    this.world.rot(board);
  }

  /** No disk operation completes until `healDisk`. */
  stallDisk(board: string): void {
    this.world.board(board).disk.stall();
    this.world.noteFault(`the disk of ${board} is stalled`, true);
  }

  /** The disk rejects writes until `healDisk`. */
  fillDisk(board: string): void {
    this.world.board(board).disk.setFull(true);
    this.world.noteFault(`the disk of ${board} is full`, true);
  }

  /** Delays each flush by `flush` until `healDisk`. */
  slowDisk(board: string, flush: Duration): void {
    this.world.board(board).disk.setWriteDelay(durationUs(flush));
    this.world.noteFault(`the disk of ${board} is slow`, true);
  }

  /** Ends all faults of the disk and completes its pending operations. */
  healDisk(board: string): void {
    const { disk } = this.world.board(board);
    disk.setFull(false);
    disk.setWriteDelay(0);
    disk.resume();
    this.world.noteFault(`the disk of ${board} is healthy`, false);
  }

  /** Lets the board's clock gain `ppm` parts per million; negative values lose time, 0 ends the drift. */
  drift(board: string, ppm: number): void {
    this.world.setClockDrift(board, ppm);
  }

  // The cluster. These verbs first wait for a leader that has committed an entry: earlier it would reject the request.

  /** Asks the leader to transfer leadership to this board. */
  transfer(board: string): void {
    this.#awaitLeader();
    this.world.operator.transferLeadership(board);
  }

  /** Asks the leader to add these boards in one change. They are learners until they have caught up. */
  addMember(...boards: readonly string[]): void {
    this.#awaitLeader();
    this.world.operator.addMembers(boards);
  }

  /** Asks the leader to demote these boards to learners in one change. */
  demoteMember(...boards: readonly string[]): void {
    this.#awaitLeader();
    this.world.operator.demoteMembers(boards);
  }

  /** Asks the leader to remove these boards in one change. */
  removeMember(...boards: readonly string[]): void {
    this.#awaitLeader();
    this.world.operator.removeMembers(boards);
  }

  #awaitLeader(): void {
    const isReady = (): boolean => {
      const raft = this.world.leader?.replica?.raft;
      return raft !== undefined && raft !== null && raft.termAt(raft.commitIndex) === raft.term;
    };
    const hasLeader = this.world.runUntilTrue(isReady, leaderWithinUs);
    this.expectLawful();
    if (hasLeader) return;
    const what = `No board became a leader that accepts requests within ${leaderWithinUs / 1_000_000} s`;
    throw new ScenarioFailure(what, this.seed, this.world.nowUs);
  }

  #cutCable(cable: string, direction: "both" | "fromFirstEnd" | "fromSecondEnd"): void {
    this.world.network.cutCable(cable, direction);
    this.world.noteFault(`cable ${cable} is cut`, true);
  }

  #cables(names: readonly string[]): readonly string[] {
    const { cables } = this.world.bench;
    return names.flatMap((name) => {
      const plugged = cables.filter((cable) => cable.name === name || cable.ends.some(({ node }) => node === name));
      if (plugged.length > 0) return plugged.map((cable) => cable.name);
      throw new RangeError(
        `There is no cable or board ${name}; there are ${cables.map((cable) => cable.name).join(", ")}.`,
      );
    });
  }
}

const leaderWithinUs = 5_000_000;

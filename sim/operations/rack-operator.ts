/** The operator of a rack, and the steps that all its actions share. */

import { type Configuration, isJoint } from "../../device/raft/index.ts";
import { type Random, shuffled } from "../../device/random.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import type { BrokenInvariant } from "../checks/violation.ts";
import type { Laws } from "../laws.ts";
import { EventLogBoards } from "./event-log-boards.ts";
import { type GuaranteedRecord, RecordLedger } from "./event-log-ledger.ts";
import { Ledger } from "./ledger.ts";
import { places, Rack, type RackDirectory, second } from "./rack.ts";

/** Ends a scenario at its first broken invariant, which the ledger has. */
export class ScenarioEnded extends Error {}

/** The keys and records that a cluster must have. */
export type Acknowledged = { readonly promised: readonly string[]; readonly guaranteed: readonly GuaranteedRecord[] };

const settleWithinUs = 20 * second;

/** One rack over one scenario. */
export class RackOperator {
  readonly random: Random;
  readonly laws: Laws;
  readonly ledger = new Ledger();
  readonly records: RecordLedger;
  readonly boards: EventLogBoards;
  readonly rack: Rack;
  /** The former data directories. Any of them may return. */
  readonly drawer: RackDirectory[] = [];
  /** The places that have had a data directory since the last bootstrap. */
  readonly used = new Set<string>();
  /** What the operator has done, for the message of a failure. */
  readonly story: string[] = [];
  /** The first index of the latest restore, which the commands keep in a file. */
  usedIndex = 0;

  constructor(random: Random, laws: Laws, options: ReplicaOptions, hasEventLog: boolean) {
    this.random = random;
    this.laws = laws;
    this.boards = new EventLogBoards(laws);
    const service = hasEventLog ? this.boards : null;
    this.rack = new Rack(random.fork("rack"), { laws, options, service }, this.ledger);
    this.records = new RecordLedger(this.rack, this.ledger);
    this.rack.every(second / 5, () => this.ledger.work(this.rack.directories));
  }

  /** The places with a data directory. Between two actions, these are the voters. */
  get members(): readonly string[] {
    return places.filter((place) => this.rack.directoryAt(place) !== undefined);
  }

  /** The leader of the latest term. */
  get leader(): RackDirectory | undefined {
    const termOf = ({ board }: RackDirectory): number => board.status?.term ?? 0;
    const leaders = this.rack.directories.filter(({ board }) => board.status?.role === "leader");
    return leaders.toSorted((one, other) => termOf(other) - termOf(one))[0];
  }

  /** The leader's configuration, unless a change is in progress. */
  get configuration(): Configuration | null {
    const raft = this.leader?.board.replica?.raft;
    return raft && raft.configurationIndex <= raft.commitIndex && !isJoint(raft.configuration)
      ? raft.configuration
      : null;
  }

  /** Three to five places. */
  drawPlaces(): readonly string[] {
    return shuffled(places, this.random, this.random.pick([3, 3, 4, 5])).toSorted();
  }

  /** Makes the cluster of these initial members the one whose answers count. */
  begin(directories: readonly RackDirectory[], { promised, guaranteed }: Acknowledged): void {
    const era = { founders: directories.map(({ board }) => board.name) };
    for (const directory of directories) directory.era = era;
    this.ledger.begin(era, promised);
    this.records.guaranteed = [...guaranteed];
    this.used.clear();
    for (const place of era.founders) this.used.add(place);
  }

  /** Starts data directories in a random order, with pauses. */
  start(directories: readonly RackDirectory[]): void {
    for (const directory of shuffled(directories, this.random)) {
      this.used.add(directory.board.name);
      this.rack.insert(directory);
      this.pause();
    }
  }

  /** Lets between a millisecond and two seconds pass, so that the next step may hit any phase of the last one. */
  pause(): void {
    this.rack.runFor(this.random.between(1_000, this.random.pick([10_000, 100_000, second / 2, 2 * second])));
  }

  /** In half of the calls, a fault follows soon. */
  mayInterrupt(): void {
    if (this.random.chance(1, 2)) return;
    this.pause();
    this.interrupt();
  }

  /** Some or all boards lose their power for a while, or a network partition begins that outlasts this call, or both. */
  interrupt(): void {
    const { members, random, rack } = this;
    const drawBoards = (countMax: number) => shuffled(members, random, random.between(1, countMax + 1));
    const fault = random.pick(["power", "network", "both"]);
    if (fault !== "power") rack.cut(drawBoards(Math.ceil(members.length / 2)), random.between(second / 10, 3 * second));
    if (fault !== "network") this.start(drawBoards(members.length).flatMap((place) => rack.takeOut(place) ?? []));
  }

  /** Waits until the network is whole, a write succeeds, and all boards in the rack vote. */
  untilAllVote(): void {
    const { rack, ledger } = this;
    this.until(() => !rack.isCut);
    const before = ledger.promised.length;
    const votes = ({ board }: RackDirectory) =>
      this.configuration?.voters.includes(board.replica?.raft?.id ?? "") === true;
    this.until(() => ledger.promised.length > before && rack.directories.every(votes));
  }

  /** The boards that answer a read or a producer now. */
  findServing(): readonly RackDirectory[] {
    this.ledger.probe(this.rack.directories);
    this.records.sendTo(places);
    this.rack.runFor(second / 10);
    return [...this.ledger.serving];
  }

  /** Waits until `find` has a result. */
  untilFound<Value>(find: () => Value | null): Value {
    this.until(() => find() !== null);
    return find() ?? this.fail(this.#standstill());
  }

  /** Ends the scenario with an invariant that concerns the whole cluster. */
  fail(broken: BrokenInvariant): never {
    this.ledger.broken ??= { ...broken, board: this.members[0] ?? "pi-1" };
    throw new ScenarioEnded();
  }

  /** Throws `ScenarioEnded` if an invariant is broken, or with `failure` if the condition does not come true. */
  until(condition: () => boolean, failure = (): BrokenInvariant => this.#standstill()): void {
    const { rack, ledger } = this;
    const untilUs = rack.queue.nowUs + settleWithinUs;
    while (ledger.broken === null) {
      if (condition()) return;
      rack.runFor(second / 10);
      if (rack.queue.nowUs > untilUs) this.fail(failure());
    }
    throw new ScenarioEnded();
  }

  #standstill(): BrokenInvariant {
    return {
      invariant: "a cluster outlasts its owner's actions",
      detail: this.rack.directories.map(describe).join(", "),
    };
  }
}

function describe({ board: { status, replica } }: RackDirectory): string {
  return `${status?.member} is ${replica?.waiting.doubtedBy ? "doubted" : status?.role} at ${status?.appliedIndex}`;
}

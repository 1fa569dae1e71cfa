import { expect, inject, test } from "vitest";
import { type GroupsCommand, groupsRules, type Position } from "../../../machine/groups/index.ts";
import { createRandom, type Random } from "../../../random.ts";
import { errors } from "../codec/index.ts";
import { answerOf, Cluster, type Name, type OpenCall, type Pending } from "./cluster.fixture.ts";
import { Consumer, errorOf, fetchOffsets, groupId } from "./consumer.fixture.ts";
import { coordinatorRules } from "./index.ts";

type Options = ConstructorParameters<typeof Cluster>[0];

/** A process that runs until it waits for a response, or for the next tick. */
type Script<Result = void> = Generator<Pending<Name> | null, Result>;

type Client = {
  readonly consumer: Consumer;
  readonly route: { board: number; connection: number };
  /** Its partitions with their next offsets. */
  readonly positions: Map<number, number>;
};

type Process = { client: Client; script: Script; awaited: Pending<Name> | null; pausedTicks: number };

const partitions = [0, 1, 2, 3];
const faultyTicks = 400;
const calmTicks = 150;

function check(holds: boolean, invariant: string): void {
  if (!holds) throw new Error(invariant);
}

/** Four consumers under failovers, cut-off leaders, late commands, closed connections, pauses and restarts. */
class Run {
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #processes: Process[];
  readonly #membersByGeneration = new Map<number, string>();
  readonly #owners = new Map<string, string>();
  readonly #acknowledged = [-1, -1, -1, -1];

  constructor(seed: number, options: Options) {
    this.#cluster = new Cluster({ ...options, limits: { initialDelayMs: 200 } });
    this.#cluster.isLogHeld = true;
    this.#random = createRandom(seed);
    this.#processes = [0, 1, 2, 3].map((place) => this.#start(place));
  }

  run(): void {
    const cluster = this.#cluster;
    const tool = this.#watch();
    for (let tick = 0; tick < faultyTicks + calmTicks; tick += 1) {
      if (tick < faultyTicks) this.#injectFault();
      if (tick === faultyTicks) cluster.heal();
      for (const open of cluster.calls)
        if (!cluster.cutOff.has(open.board) && this.#random.chance(3, 4)) this.#execute(open);
      cluster.advance(100);
      tool.next();
      for (const process of this.#processes) {
        process.pausedTicks -= 1;
        if (process.pausedTicks < 0 && process.awaited?.response !== null)
          process.awaited = process.script.next().value ?? null;
      }
    }
    const owned = this.#processes.flatMap(({ client }) => [...client.positions.keys()]);
    check(owned.sort().join() === partitions.join(), "without faults, each partition gets its consumer");
    check(Math.min(...this.#acknowledged) > 0, "consumers make progress");
  }

  #start(place: number): Process {
    const settings = { sessionTimeoutMs: 2_000, rebalanceTimeoutMs: 3_000, instanceId: place < 2 ? `s${place}` : null };
    const route = { board: this.#cluster.leader, connection: this.#cluster.newConnection() };
    const client = { consumer: new Consumer(this.#cluster, settings), route, positions: new Map() };
    return { client, script: this.#live(client), awaited: null, pausedTicks: 0 };
  }

  #injectFault(): void {
    const cluster = this.#cluster;
    const random = this.#random;
    const place = random.between(0, 4);
    const process = this.#processes[place];
    const open = cluster.calls[0];
    if (random.chance(1, 60)) cluster.failOver({ isCutOff: random.chance(3, 4) });
    if (random.chance(1, 60)) cluster.heal();
    if (random.chance(1, 100) && open !== undefined) cluster.abandon(open);
    if (process === undefined) return;
    const { client } = process;
    if (random.chance(1, 80)) process.pausedTicks = random.between(5, 50);
    if (random.chance(1, 60)) {
      cluster.disconnect(client.route.connection);
      this.#processes[place] = this.#start(place);
    } else if (random.chance(1, 6)) {
      // The client times out, and asks a board for the coordinator.
      cluster.disconnect(client.route.connection);
      client.route.board = random.pick([cluster.leader, cluster.leader, ...cluster.cutOff.keys()]);
      process.awaited = null;
    }
  }

  #execute(open: OpenCall): void {
    const offsets = () => {
      const stored = this.#cluster.machine.groups.get(groupId)?.topics.get(7)?.offsets;
      return partitions.map((partition) => stored?.get(partition)?.[1] ?? -1);
    };
    const before = offsets();
    let current = this.#cluster.machine.groupOrEmpty(groupId).membership.generation;
    const result = this.#cluster.execute(open);
    const command = open.call.kind === "command" ? (open.call.command as GroupsCommand) : null;
    if (!result.ok || command?.op !== "write") return;
    for (const [place, step] of command.steps.entries()) {
      if ((result.value as Position).results[place] !== "ok") continue;
      if (step.op === "store") current = step.membership.generation;
      if (step.op === "commit") check(step.generation === current, "commits come from the current generation");
    }
    const hasFallen = offsets().some((offset, partition) => offset < (before[partition] ?? -1));
    check(!hasFallen, "committed offsets never fall");
  }

  /** A tool that keeps fetching the offsets from any board that acts as the leader. */
  *#watch(): Script {
    const cluster = this.#cluster;
    for (;;) {
      const known = [...this.#acknowledged];
      const board = this.#random.pick([cluster.leader, ...cluster.cutOff.keys()]);
      const fetching = fetchOffsets(cluster, partitions, { board });
      do yield null;
      while (fetching.response === null);
      for (const { partition, offset, error } of fetching.response.topics[0]?.partitions ?? [])
        check(error !== errors.none || offset >= (known[partition] ?? -1), "fetched offsets are never stale");
    }
  }

  *#live(client: Client): Script {
    for (;;) {
      client.positions.clear();
      const assigned = yield* this.#rebalance(client);
      if (assigned !== null) yield* this.#consume(client, assigned);
    }
  }

  /** Waits for a response. A client that has timed out gets the same error as from a former coordinator. */
  *#await<Of extends Name>(client: Client, pending: Pending<Of>, error: () => number | undefined): Script<number> {
    yield pending;
    if (error() === errors.notCoordinator) client.route.board = this.#cluster.leader;
    if (error() === errors.unknownMemberId) client.consumer.memberId = "";
    check(error() !== errors.fencedInstanceId, "the only process of an instance is never fenced");
    return error() ?? errors.notCoordinator;
  }

  *#rebalance(client: Client): Script<readonly number[] | null> {
    const { consumer, route } = client;
    const name = (id: string, instance: string | null): string => instance ?? id;
    const joining = consumer.join(route);
    if ((yield* this.#await(client, joining, () => joining.response?.error)) !== errors.none) return null;
    const { generation, members } = answerOf(joining);
    check(generation >= consumer.generation, "generations increase");
    if (members.length > 0) {
      const names = members.map(({ memberId, instanceId }) => name(memberId, instanceId)).join();
      check((this.#membersByGeneration.get(generation) ?? names) === names, "a generation has one set of members");
      this.#membersByGeneration.set(generation, names);
    }
    const syncing = consumer.sync(route);
    if ((yield* this.#await(client, syncing, () => syncing.response?.error)) !== errors.none) return null;
    const assigned = [...answerOf(syncing).assignment];
    const own = name(consumer.memberId, consumer.identity.instanceId);
    for (const key of assigned.map((partition) => `${generation} ${partition}`)) {
      check((this.#owners.get(key) ?? own) === own, "a partition has one owner in a generation");
      this.#owners.set(key, own);
    }
    return assigned;
  }

  *#consume(client: Client, assigned: readonly number[]): Script {
    const { consumer, route, positions } = client;
    const fetching = fetchOffsets(this.#cluster, assigned, route);
    if ((yield* this.#await(client, fetching, () => fetching.response?.error)) !== errors.none) return;
    for (const { partition, offset } of answerOf(fetching).topics[0]?.partitions ?? [])
      positions.set(partition, offset);
    for (let error = 0; error === errors.none || error === errors.notCoordinator;) {
      for (const [partition, position] of positions) {
        const offset = position + this.#random.between(1, 5);
        positions.set(partition, offset);
        const commit = consumer.commit(offset, route, partition);
        if ((yield* this.#await(client, commit, () => errorOf(commit))) === errors.none)
          this.#acknowledged[partition] = Math.max(offset, this.#acknowledged[partition] ?? -1);
      }
      const beat = this.#cluster.send("heartbeat", consumer.identity, route);
      error = yield* this.#await(client, beat, () => beat.response?.error);
    }
  }
}

/** The first seed that violates an invariant, with its name; `null` if there is none. */
function firstViolation(seeds: number, options: Options = {}): string | null {
  for (let seed = 1; seed <= seeds; seed += 1) {
    try {
      new Run(seed, options).run();
    } catch (error) {
      return `seed ${seed}: ${String(error)}`;
    }
  }
  return null;
}

test("groups keep their invariants under random faults", () => {
  expect(firstViolation(inject("isThorough") ? 200 : 4)).toBeNull();
});

test.each<[string, Options, RegExp]>([
  [
    "accepts commits of an old generation",
    { machineRules: { ...groupsRules, acceptsCommit: () => true } },
    /current generation/,
  ],
  ["accepts a deposed coordinator", { machineRules: { ...groupsRules, acceptsEpoch: () => true } }, /never fall/],
  [
    "keeps the generation at a rebalance",
    { rules: { ...coordinatorRules, nextGeneration: (generation) => generation } },
    /one owner|one set of members|never fall/,
  ],
  [
    "announces a generation before it is logged",
    { rules: { ...coordinatorRules, waitsForLog: () => false } },
    /one owner|one set of members|generations increase/,
  ],
  ["reads offsets without asking", { rules: { ...coordinatorRules, asksBeforeReading: () => false } }, /never stale/],
])("the mutant that %s violates an invariant", (_title, options, invariant) => {
  expect(firstViolation(100, options)).toMatch(invariant);
});

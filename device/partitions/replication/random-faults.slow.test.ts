import { expect, inject, test } from "vitest";
import { createRandom, type Random } from "../../random.ts";
import { Cluster, type Name, names, type Rules, recordsIn, type Write } from "./cluster.fixture.ts";

const partitions = [0, 1];

function check(holds: boolean, invariant: string): void {
  if (!holds) throw new Error(`Violated: ${invariant}`);
}

/** An idempotent producer and a consumer of one partition, and the invariants of what they see. */
class Witness {
  readonly #cluster: Cluster;
  readonly #partition: number;
  /** The value of each offset that was acknowledged or read. */
  readonly #committed = new Map<number, string>();
  readonly #leaders = new Map<number, Name>();
  #roles: ReturnType<Cluster["roles"]>;
  #highest = { highWatermark: 0, leaderEpoch: 0 };
  #sequence = 0;
  #attempt: { readonly write: Write; readonly leaderEpoch: number; readonly untilUs: number } | null = null;
  #acknowledgedInEpoch = 0;

  constructor(cluster: Cluster, partition: number) {
    this.#cluster = cluster;
    this.#partition = partition;
    this.#roles = cluster.roles(partition);
  }

  /** Uses any board in the role of leader, even a deposed one. */
  act(random: Random): void {
    const cluster = this.#cluster;
    const at = cluster.at(this.#partition);
    const result = this.#attempt?.write.result;
    const attemptedInEpoch = this.#attempt?.leaderEpoch ?? 0;
    if (result?.error === null) {
      this.#acknowledgedInEpoch = attemptedInEpoch;
      this.#commit(result.baseOffset, `v${this.#sequence}`);
      this.#sequence += 1;
    }
    if (result?.error === "outOfOrderSequence")
      check(attemptedInEpoch < this.#acknowledgedInEpoch, "only a former leader lacks acknowledged batches");
    if (result !== null || cluster.nowUs > (this.#attempt?.untilUs ?? 0)) this.#attempt = null;
    const name = random.pick(names);
    const state = cluster.running.get(name)?.partitions.describe(at);
    if (state?.role !== "leader") return;
    const producer = { producerId: 1, producerEpoch: 0, firstSequence: this.#sequence };
    this.#attempt ??= {
      write: cluster.produce(name, `v${this.#sequence}`, { partition: this.#partition, producer }),
      leaderEpoch: state.leaderEpoch,
      untilUs: cluster.nowUs + 300_000,
    };
    if (random.chance(1, 10))
      cluster.produce(name, `unacknowledged${cluster.nowUs}`, { partition: this.#partition, acks: 0 });
    const isCurrent = cluster.on(name).offsets(at).error === null;
    cluster.on(name).read(at, Math.max(0, this.#highest.highWatermark - random.between(0, 8)), 300, (read) => {
      if (read.error !== null) return;
      for (const { offset, value } of recordsIn(read.batches)) {
        check(offset < read.highWatermark, "no consumer sees records above the high watermark");
        this.#commit(offset, value);
      }
      if (!isCurrent || read.leaderEpoch < this.#highest.leaderEpoch) return;
      check(read.highWatermark >= this.#highest.highWatermark, "the high watermark never falls");
      this.#highest = read;
    });
  }

  checkRoles(): void {
    const cluster = this.#cluster;
    const roles = cluster.roles(this.#partition);
    const complete = roles.isr + roles.elr;
    if (roles.leader !== null)
      check((this.#roles.isr + this.#roles.elr).includes(roles.leader), "a leader was in the ISR or ELR");
    this.#roles = roles;
    for (const name of cluster.running.keys()) {
      const state = cluster.on(name).describe(cluster.at(this.#partition));
      if (state === null) continue;
      if (complete.includes(name))
        check(state.durableOffset >= this.#highest.highWatermark, "ISR and ELR have all committed records");
      if (state.role !== "leader") continue;
      check((this.#leaders.get(state.leaderEpoch) ?? name) === name, "an epoch has one leader");
      this.#leaders.set(state.leaderEpoch, name);
    }
  }

  /** Returns the number of acknowledged records. */
  checkLogs(): number {
    const { replicas } = this.#cluster.partition(this.#partition);
    const [a = [], ...others] = replicas.map((board) => this.#cluster.records(names[board - 1], this.#partition));
    check(
      others.every((other) => JSON.stringify(other) === JSON.stringify(a)),
      "all replicas end with the same log",
    );
    check(
      a.every(({ offset }, place) => offset === place),
      "offsets have no gaps",
    );
    check(new Set(a.map(({ value }) => value)).size === a.length, "a batch appears once");
    for (const [offset, value] of this.#committed) check(a[offset]?.value === value, "committed records stay");
    return this.#sequence;
  }

  #commit(offset: number, value: string): void {
    check((this.#committed.get(offset) ?? value) === value, "a committed offset keeps its record");
    this.#committed.set(offset, value);
  }
}

function injectFault(cluster: Cluster, random: Random, spareDisks: Name[]): void {
  const name = random.pick(names);
  const tear = (unflushed: number): number => random.between(0, unflushed + 1);
  const restart = (): void => cluster.start(...names.filter((other) => !cluster.running.has(other)));
  random.pick([
    () => cluster.cut(name),
    () => cluster.cut(name, random.pick([...names, "controller" as const])),
    () => cluster.stop(name, tear),
    () => {
      for (const other of random.chance(1, 3) ? names : [name]) cluster.stop(other, tear);
      restart();
    },
    () => {
      for (const other of spareDisks.splice(0)) cluster.replaceDisk(other);
      restart();
    },
    () => cluster.heal(),
    () => {
      cluster.heal();
      restart();
    },
  ])();
}

/**
 * Runs ten seconds with the default settings, in which one disk may be lost. With fewer than three replicas, one board after
 * the other is drained meanwhile. Throws at a violation.
 */
function run(seed: number, rules: Rules = {}, replicas = 3): number {
  const random = createRandom(seed);
  const cluster = Cluster.withTopic({ segmentBytes: 2_000 }, rules, partitions.length, replicas);
  const witnesses = partitions.map((partition) => new Witness(cluster, partition));
  const spareDisks = replicas === 1 ? [] : [random.pick(names)];
  const lossPercent = random.pick([0, 2, 10]);
  cluster.fate = () => (random.chance(lossPercent, 100) ? "lose" : random.chance(1, 4) ? "hold" : "deliver");
  cluster.afterStep = () => {
    for (const witness of witnesses) witness.checkRoles();
    for (const witness of witnesses) witness.act(random);
  };
  while (cluster.nowUs < 10_000_000) {
    cluster.run(random.pick([10, 50, 300, 1_200]));
    injectFault(cluster, random, spareDisks);
    if (replicas === 3 || random.chance(1, 2)) continue;
    cluster.submit({ op: "undrain", boards: [1, 2, 3] });
    cluster.submit({ op: "drain", boards: [random.between(1, 4)] });
  }
  cluster.fate = () => "deliver";
  cluster.recover();
  const isWhole = ({ isr, reassignment }) => isr.length === replicas && reassignment === undefined;
  cluster.until(() => partitions.every((partition) => isWhole(cluster.partition(partition))));
  cluster.afterStep = () => {};
  cluster.run(500);
  return witnesses.reduce((sum, witness) => sum + witness.checkLogs(), 0);
}

const seeds = Array.from({ length: inject("isThorough") ? 60 : 3 }, (_, seed) => seed + 1);

test.each(seeds)("under cuts, power losses and lost messages, committed records stay (seed %i)", (seed) => {
  expect(run(seed)).toBeGreaterThan(5);
});

test.each(seeds)("they also stay while one or two replicas move (seed %i)", (seed) => {
  expect(run(seed, {}, 1) + run(seed, {}, 2)).toBeGreaterThan(5);
});

test("these runs notice a leader that acknowledges too early", () => {
  expect(() => seeds.map((seed) => run(seed, { acknowledgedOffset: (_acks, own) => own }))).toThrow("Violated");
});

import { describe, expect, test } from "vitest";
import { createRandom } from "../../random.ts";
import {
  type Configuration,
  checkOptions,
  defaultRaftOptions,
  type Effects,
  type Entry,
  type HardState,
  type Message,
  Raft,
  type RaftEvent,
  type RaftOptions,
  type Snapshot,
} from "./index.ts";

/** Without `pinned`, as the first release had it. */
const initial: Configuration = {
  voters: ["a", "b", "c"],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

/** A member whose state is the text of all commands. Its disk is durable at once. */
abstract class Host {
  raft: Raft;
  state = "";
  readonly events: RaftEvent[] = [];
  protected hardState: HardState = { term: 0, votedFor: null };
  protected snapshot: Snapshot | null = null;
  protected entries: Entry[] = [];
  readonly #start: (now: number) => Raft;

  constructor(id: string, seed: number, options: Partial<RaftOptions>) {
    const random = createRandom(seed).fork(id);
    this.#start = (now) => {
      const { hardState, snapshot, entries } = this;
      const all = { ...defaultRaftOptions, ...options };
      return new Raft({ id, initial, hardState, log: { snapshot, entries }, options: all, random, now });
    };
    this.raft = this.#start(0);
  }

  restart(now: number): void {
    this.raft = this.#start(now);
    this.state = this.savedState();
  }

  drain(): readonly Message[] {
    const sent: Message[] = [];
    for (let effects = this.raft.drain(); effects !== null; effects = this.raft.drain()) {
      const { save, apply } = effects;
      if (save?.snapshot) [this.snapshot, this.entries] = [save.snapshot, []];
      sent.push(...this.exchangeSnapshots(effects), ...effects.send, ...effects.held);
      this.events.push(...effects.events);
      for (const entry of apply) if (entry.kind === "command") this.state += entry.data;
      if (save === null) continue;
      this.hardState = save.hardState ?? this.hardState;
      const from = save.entries[0]?.index ?? Number.POSITIVE_INFINITY;
      this.entries = [...this.entries.filter(({ index }) => index < from), ...save.entries];
      this.raft.saved(save.id);
    }
    return sent;
  }

  compact(): void {
    const snapshot = this.takeSnapshot();
    this.snapshot = snapshot;
    this.entries = this.entries.filter(({ index }) => index > snapshot.index);
  }

  protected abstract savedState(): string;
  protected abstract takeSnapshot(): Snapshot;
  protected abstract exchangeSnapshots(effects: Effects): readonly Message[];
}

/** Uses only the names of the first release, also on the wire. */
class WholeHost extends Host {
  protected savedState(): string {
    return this.snapshot?.data ?? "";
  }

  protected takeSnapshot(): Snapshot {
    return this.raft.compact(this.raft.appliedIndex, this.state, 0);
  }

  protected exchangeSnapshots({ restore }: Effects): readonly Message[] {
    if (restore !== null) this.state = restore.data;
    return [];
  }

  override drain(): readonly Message[] {
    const isNew = (key: string): boolean => ["part", "isLast", "heldParts", "pinned"].includes(key);
    return JSON.parse(JSON.stringify(super.drain(), (key, value) => (isNew(key) ? undefined : value)));
  }
}

/** Keeps the state itself, and sends it as one part. */
class PartsHost extends Host {
  #saved = "";
  #appliedIndex = 0;

  protected savedState(): string {
    return this.#saved;
  }

  protected takeSnapshot(): Snapshot {
    this.#saved = this.state;
    return this.raft.compact(this.raft.appliedIndex, 0, this.state.length);
  }

  protected exchangeSnapshots({ parts, save, restore }: Effects): readonly Message[] {
    if (restore !== null) this.#saved = save?.parts.at(-1)?.data ?? "";
    if (restore !== null) this.state = this.#saved;
    const current = parts.filter(({ part, snapshotIndex }) => part === 0 && snapshotIndex === this.#appliedIndex);
    this.#appliedIndex = this.raft.appliedIndex;
    return current.map((part) => ({ ...part, data: this.state, isLast: true }));
  }
}

/** Three hosts. Each step is 10 ms, and delivers the messages of the step before in a random order. */
function createCluster(Kind: typeof WholeHost | typeof PartsHost, seed: number, options: Partial<RaftOptions> = {}) {
  const random = createRandom(seed);
  const hosts = initial.voters.map((id) => new Kind(id, seed, { snapshotChunkBytes: 16, ...options }));
  let now = 0;
  let queue: Message[] = [];
  function run(steps: number, copiesOf: (message: Message) => number = () => 1): void {
    for (let step = 0; step < steps; step += 1) {
      now += 10_000;
      const arriving: Message[] = [];
      for (const message of queue) {
        for (let left = copiesOf(message); left > 0; left -= 1) {
          arriving.splice(random.between(0, arriving.length + 1), 0, message);
        }
      }
      queue = hosts.flatMap((host) => {
        host.raft.tick(now);
        for (const message of arriving) host.raft.step(message);
        return host.drain();
      });
    }
  }
  const leader = () => hosts.find(({ raft }) => raft.role === "leader");
  const events = (type: RaftEvent["type"]) => hosts.flatMap((host) => host.events.filter((each) => each.type === type));
  return { hosts, random, run, leader, events, now: () => now };
}

const withoutC = ({ from, to }: Message): number => (from === "c" || to === "c" ? 0 : 1);

/** The board c lacks an entry of 100 bytes that the others have compacted, and a later one. */
function leaveBehind(cluster: ReturnType<typeof createCluster>): void {
  cluster.run(150, withoutC);
  cluster.leader()?.raft.propose("x".repeat(100));
  cluster.run(20, withoutC);
  for (const host of cluster.hosts.slice(0, 2)) host.compact();
  cluster.leader()?.raft.propose("y");
  cluster.run(20, withoutC);
}

describe("the published core", () => {
  test.each([WholeHost, PartsHost])("given a $name that lacks compacted entries, then it gets a snapshot", (Kind) => {
    const cluster = createCluster(Kind, 1);
    leaveBehind(cluster);
    cluster.run(100);
    expect(cluster.hosts.map(({ state }) => state)).toEqual(Array(3).fill(`${"x".repeat(100)}y`));
    expect(cluster.events("snapshotSent")).toMatchObject([{ to: "c", index: Kind === WholeHost ? 2 : 3 }]);
  });

  test("given a snapshot above snapshotBytesMax, then the follower refuses it and keeps its leader", () => {
    const cluster = createCluster(WholeHost, 1, { snapshotBytesMax: 99 });
    leaveBehind(cluster);
    cluster.run(100);
    expect(cluster.events("snapshotRefused")[0]).toEqual({ type: "snapshotRefused", index: 2, sizeBytes: 100 });
    expect(cluster.hosts.map(({ state, raft }) => [state, raft.leader]).at(-1)).toEqual([
      "",
      cluster.leader()?.raft.id,
    ]);
  });

  test("given a leader that compacts during a transfer, then the follower needs no second snapshot", () => {
    const cluster = createCluster(WholeHost, 1, { snapshotChunkBytes: 2 });
    leaveBehind(cluster);
    for (let round = 0; round < 30; round += 1) {
      cluster.run(10);
      cluster.leader()?.raft.propose("z");
      if (round > 3) cluster.leader()?.compact();
    }
    cluster.run(20);
    expect(cluster.events("snapshotReceived")).toHaveLength(1);
    expect(cluster.hosts[2]?.state).toBe(cluster.leader()?.state);
  });

  test("given a configuration without pinned, then members can change", () => {
    const cluster = createCluster(WholeHost, 1);
    cluster.run(150);
    const raft = cluster.leader()?.raft;
    expect(raft?.changeMembers({ voters: initial.voters, learners: ["d"] }).ok).toBe(true);
  });

  test("given an election that waits for a save, then the next deadline is still a time", () => {
    const [host] = createCluster(WholeHost, 1).hosts;
    host?.raft.step({ type: "heartbeat", from: "b", to: "a", term: 1, commit: 0, match: 0, round: 1 });
    expect(host?.raft.drain()?.save).not.toBeNull();
    host?.raft.tick(1_000_000);
    expect(host?.raft.nextDeadline()).toBe(1_050_000);
  });

  test("given whole snapshots with loss, copies, cuts and restarts, then all states agree in the end", () => {
    let snapshots = 0;
    for (let seed = 1; seed <= 10; seed += 1) {
      const { hosts, random, run, leader, events, now } = createCluster(WholeHost, seed);
      let longest = "";
      for (let round = 0; round < 30; round += 1) {
        const cut = random.pick(["a", "b", "c", "none"]);
        leader()?.raft.propose(`${round};`.repeat(5));
        run(random.between(1, 60), ({ from, to }) => (from === cut || to === cut ? 0 : random.pick([0, 1, 1, 1, 2])));
        for (const host of hosts) {
          if (host.state.length > longest.length && host.state.startsWith(longest)) longest = host.state;
          expect(longest.startsWith(host.state), `seed ${seed}`).toBe(true);
          if (random.chance(1, 2) && host.raft.appliedIndex > 0) host.compact();
          if (random.chance(1, 10)) host.restart(now());
        }
      }
      run(400);
      expect(new Set(hosts.map(({ state }) => state)).size, `seed ${seed}`).toBe(1);
      snapshots += events("snapshotReceived").length;
    }
    expect(snapshots).toBeGreaterThan(20);
  });
});

test.each([
  [{ clockDriftMaxPpm: 0, batchIntervalUs: 0 }, null],
  [{ snapshotChunkBytes: 0.5 }, "snapshotChunkBytes is 0.5; it must be a whole number of at least 1"],
  [{ electionTimeoutMaxUs: 300_000 }, "electionTimeoutMinUs (300000) must be less than electionTimeoutMaxUs (300000)"],
  [{ clockDriftMaxPpm: -1 }, "clockDriftMaxPpm is -1; it must be from 0 to 999999"],
])("given the options %j, then checkOptions returns %s", (options, wrong) => {
  expect(checkOptions({ ...defaultRaftOptions, ...options })).toBe(wrong);
});

import { describe, expect, it } from "vitest";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { type SimulatedBench, type SimulateOptions, simulate } from "../harness.ts";
import { mutantNamed } from "../mutants.ts";

const write = (value: number) => ({ op: "write", key: "x", value }) as const;
const read = { op: "read", key: "x" } as const;

/** The rules of a mutant. With them, a scenario shows that it produces the fault. */
function lawsOf(mutant: string) {
  const laws = mutantNamed(mutant)?.laws;
  if (laws === undefined) throw new Error(`There is no mutant ${mutant}.`);
  return laws;
}

/** The result of an operation, or its outcome if it did not succeed. */
function resultOf(bench: SimulatedBench, pending: ReturnType<SimulatedBench["begin"]>): unknown {
  const outcome = bench.outcome(pending);
  return outcome.type === "ok" ? outcome.result : outcome.type;
}

/** The cable over which clients reach a board, with direct wiring. */
function deskOf(board: string): string {
  return `desk-${board.slice("pi-".length)}`;
}

/** Similar timeouts: an election ends before the old leader, with its slow clock, steps down by itself. */
const alike = { heartbeatUs: 20_000, electionTimeoutMinUs: 300_000, electionTimeoutMaxUs: 310_000 };

describe("faults met in the field: disks", () => {
  it("given a leader whose disk stalls, when clients write, then the followers' disks or a new leader serve them", () => {
    const bench = simulate();
    const { board } = bench.expectReady();
    bench.stallDisk(board);
    for (let value = 1; value <= 20; value += 1) {
      bench.expectAnswer(write(value), { within: "2s" });
      bench.advance("500ms");
    }
    bench.healDisk(board);
    bench.expectAgreement();
  });

  it("given a leader whose disk is full, when a client writes, then the leader stops and another board serves", () => {
    const bench = simulate();
    const { board } = bench.expectReady();
    bench.fillDisk(board);
    bench.expectAnswer(write(1), { within: "3s" });
    bench.expectAnswer(write(2), { within: "3s" });
    expect(bench.expectOneLeader().board).not.toBe(board);
    bench.healDisk(board);
    bench.expectAgreement(bench.boards);
  });

  /**
   * A follower with wrong entries of its old leader learns the commit index before its slow disk has the correct
   * entries.
   */
  function learnCommitsBeforeWriting(options: SimulateOptions): void {
    const bench = simulate({ wiring: "direct", timeout: "200ms", ...options });
    const { board: leader } = bench.expectReady();
    const clients = bench.world.clients.map(({ name }) => name);
    for (const client of clients) bench.expectAnswer(write(1), { client });
    const [friend = "", ...majority] = bench.others(leader);
    bench.partition([leader, friend], majority);
    for (const pending of clients.map((client) => bench.begin(write(2), { client }))) bench.outcome(pending);
    expect(bench.log(friend).filter(({ committed }) => !committed)).toHaveLength(clients.length);
    bench.expectOneLeader({ among: majority });
    bench.advance("1s");
    for (const client of clients) for (const value of [3, 4]) bench.expectAnswer(write(value), { client });
    bench.slowDisk(friend, "300ms");
    bench.heal(leader, friend);
    bench.expectAgreement();
    expect(bench.committedCommands(friend)).not.toContainEqual(write(2));
  }

  it("given wrong entries and a slow disk, when heartbeats arrive before the correct entries are written, then no wrong entry is committed", () => {
    learnCommitsBeforeWriting({});
    const laws = lawsOf("commits-beyond-what-was-verified");
    expect(() => learnCommitsBeforeWriting({ laws })).toThrow(/^pi-\d violated /);
  });

  it("given a constant write load and a short log, when a board needs a snapshot, then one transfer is enough", () => {
    let snapshotBytes = 0;
    const snapshots = new Set<number>();
    const count = (message: PeerMessage): void => {
      if (message.type !== "snapshot") return;
      snapshotBytes += message.data.length;
      snapshots.add(message.snapshotIndex);
    };
    const bench = simulate({
      boards: 3,
      onMessage: count,
      workload: { operationsPerSecond: 200, mix: { read: 0, write: 1, cas: 0, append: 0, add: 0, delete: 0 } },
      replica: { snapshotAfterEntries: 20, trailingEntries: 5, snapshotPartBytes: 512 },
    });
    const { board: leader } = bench.expectReady();
    const [follower = ""] = bench.others(leader);
    for (let key = 1; key <= 100; key += 1) {
      bench.expectAnswer({ op: "write", key: `large${key}`, value: "x".repeat(1_000) });
    }
    bench.cut(follower);
    bench.work();
    bench.advance("1s");
    bench.heal(follower);
    bench.advance("3s");
    // During the transfer, more entries are written than the log normally keeps: it must keep them for this follower.
    expect(snapshots.size).toBe(1);
    expect(snapshotBytes).toBeGreaterThan(100_000);
    expect(snapshotBytes).toBeLessThan(130_000);
    expect(bench.status(follower)?.appliedIndex).toBeGreaterThan((bench.status(leader)?.appliedIndex ?? 0) - 20);
    bench.rest();
    bench.expectAgreement(bench.boards);
  });

  it("given a board that lost its disk, when it is back, then it casts no second vote and becomes a voter only when it has the log", () => {
    const bench = simulate({ boards: 3 });
    const { board: leader } = bench.expectReady();
    const [wiped = "", behind = ""] = bench.others(leader);
    bench.cut(behind);
    bench.expectAnswer(write(1));
    bench.wipe(wiped);
    bench.cut(leader);
    bench.heal(behind);
    bench.restart(wiped);
    // The only other board lacks the write. With a vote of the old identity it would lead and lose the write.
    bench.expectNoLeader({ among: [wiped, behind], lasting: "10s" });
    bench.heal(leader);
    expect(bench.expectAnswer(read)).toBe(1);
    bench.expectMembers(bench.boards);
    bench.expectAgreement(bench.boards);
    expect(bench.status(wiped)?.member).not.toBe(wiped);
  });
});

describe("faults met in the field: reads", () => {
  /**
   * A leader with a slow clock is paused while replies to its heartbeat are in flight; another board leads, and a write
   * is answered. Then the first leader resumes, receives the old replies and a new read, and reaches no other board.
   */
  function readAtThePaused(options: SimulateOptions): unknown {
    const heartbeats: PeerMessage[] = [];
    const onMessage = (message: PeerMessage) => message.type === "heartbeat" && heartbeats.push(message);
    const bench = simulate({ boards: 3, wiring: "direct", timeout: "1s", onMessage, ...options });
    const { board: old } = bench.expectReady();
    for (const client of ["c1", "c2"]) bench.expectAnswer(write(1), { client });
    bench.drift(old, -450_000);
    heartbeats.length = 0;
    bench.world.runUntilTrue(() => heartbeats.length === 2, 1_000_000);
    bench.advance(400);
    bench.pause(old);
    bench.isolate(old);
    bench.expectOneLeader({ among: bench.others(old) });
    bench.advance("5ms");
    bench.expectAnswer(write(2), { client: "c1", within: "50ms" });
    bench.cut(...bench.others(old).map(deskOf));
    const pending = bench.begin(read, { client: "c2" });
    bench.advance("5ms");
    bench.resume(old);
    return resultOf(bench, pending);
  }

  it("given a leader that was paused while another led, when it resumes and receives a read, then it needs a majority and does not answer", () => {
    expect(readAtThePaused({ raft: alike })).toBe("fail");
    const laws = lawsOf("reads-at-an-old-leader-without-asking");
    expect(() => readAtThePaused({ raft: alike, laws })).toThrow(/a read sees what was committed before it/);
  });

  it("given a leader that was paused beyond its lease, when it resumes and receives a read, then it does not answer from the lease", () => {
    const options: SimulateOptions = {
      // Without batches, both followers get their heartbeats together, so the pause begins after the first round.
      raft: { ...alike, leaseReads: true, clockDriftMaxPpm: 450_000, batchIntervalUs: 0 },
      reads: "lease",
    };
    expect(readAtThePaused(options)).toBe("fail");
    const laws = lawsOf("leases-that-ignore-clock-drift");
    expect(() => readAtThePaused({ ...options, laws })).toThrow(
      // The first violation depends on whether the read arrives before or after the next election.
      /a lease excludes other leaders|a read sees what was committed before it/,
    );
  });

  it("given a leader with a lease, when an earlier candidate gets its votes late, then it leads only its old term", () => {
    const roles: string[] = [];
    const bench = simulate({
      wiring: "direct",
      raft: { ...alike, electionTimeoutMaxUs: 360_000, leaseReads: true },
      reads: "lease",
      onEvent: (happened) => {
        if (happened.kind !== "board" || happened.event.type !== "role") return;
        roles.push(`${happened.board} ${happened.event.role} ${happened.event.term}`);
      },
    });
    const { board: old } = bench.expectReady();
    bench.isolate(old);
    const isCandidate = (board: string): boolean => bench.status(board)?.role === "candidate";
    bench.world.runUntilTrue(() => bench.others(old).some(isCandidate), 5_000_000);
    const [early = ""] = bench.others(old).filter(isCandidate);
    const term = bench.status(early)?.term ?? 0;
    const [next = "", ...voters] = bench.others(old, early);
    const cableToEarly = (board: string): string => [board, early].sort().join("-");
    // The candidate's request reaches all but one board, and their votes arrive late. The last board campaigns as well.
    bench.cut(cableToEarly(next));
    for (const voter of voters) bench.oneWay({ from: voter, to: early });
    bench.advance("5ms");
    bench.cut(...voters.map(cableToEarly));
    expect(bench.expectOneLeader({ among: bench.others(old), within: "200ms" })).toEqual({
      board: next,
      term: term + 1,
    });
    bench.advance("50ms");
    bench.heal(...voters.map(cableToEarly));
    bench.advance("1s");
    expect(roles).toContain(`${early} leader ${term}`);
  });

  /** A write is answered, but the followers do not learn its commit before they elect another leader. */
  function readAtTheNew(options: SimulateOptions): unknown {
    const bench = simulate({ boards: 3, wiring: "direct", ...options });
    const { board: old } = bench.expectReady();
    for (const client of ["c1", "c2"]) bench.expectAnswer(write(1), { client });
    bench.expectCommitted();
    const [one = "", other = ""] = bench.others(old);
    // The reply then uses the old leader's own broker, which the client still reaches.
    bench.cut(deskOf(one), deskOf(other));
    const end = bench.log(old).length;
    const pending = bench.begin(write(2), { client: "c1" });
    // The entry is in flight by then; later messages of the leader are lost.
    bench.world.runUntilTrue(() => bench.log(old).length > end, 1_000_000);
    for (const follower of [one, other]) bench.oneWay({ from: old, to: follower });
    expect(bench.outcome(pending).type).toBe("ok");
    bench.powerCut(old);
    bench.heal(deskOf(one), deskOf(other));
    for (const follower of [one, other]) expect(bench.peek(follower, "x")).toBe(1);
    const { board: next } = bench.expectOneLeader({ among: [one, other] });
    // Heartbeats are answered from memory, but entries are committed from disks.
    bench.slowDisk(next === one ? other : one, "120ms");
    bench.advance("5ms");
    return bench.expectAnswer(read, { client: "c2" });
  }

  it("given a new leader that does not know the commit index, when it receives a read, then it first commits an entry", () => {
    expect(readAtTheNew({})).toBe(2);
    const laws = lawsOf("reads-at-a-new-leader-before-its-first-commit");
    expect(() => readAtTheNew({ laws })).toThrow(/a read sees what was committed before it/);
  });
});

describe("faults met in the field: networks", () => {
  it("given a third board connected to both, when only the link between leader and follower is cut, then the leader remains and serves", () => {
    const bench = simulate({ boards: 3, wiring: "direct" });
    const leader = bench.expectReady();
    const [follower = "", third = ""] = bench.others(leader.board);
    bench.partition([leader.board, third], [follower]);
    bench.heal([follower, third].toSorted().join("-"));
    for (let value = 1; value <= 10; value += 1) {
      bench.expectAnswer(write(value), { within: "100ms" });
      bench.advance("1s");
    }
    expect(bench.expectOneLeader()).toEqual(leader);
    expect(bench.status(third)).toMatchObject({ leader: leader.board, term: leader.term });
    expect(bench.peek(follower, "x")).toBeNull();
    bench.healAll();
    bench.expectAgreement(bench.boards);
    expect(bench.expectOneLeader()).toEqual(leader);
  });

  it("given boards that start at the same time with one seed, when their election timeouts run, then the timeouts differ for every seed", () => {
    for (let seed = 1; seed <= 10; seed += 1) {
      const bench = simulate({ boards: 7, seed });
      const { term } = bench.expectOneLeader({ within: "2s" });
      expect(term).toBeLessThan(4);
    }
  });

  it("given brokers and sockets that keep undelivered messages, when a board is back, then many old messages arrive and change nothing", () => {
    const bench = simulate({
      network: { staleReplay: true, persistentSessions: true, bufferBytesMax: 10_000_000 },
      workload: { operationsPerSecond: 200 },
    });
    bench.work();
    const first = bench.expectReady();
    bench.advance("1s");
    bench.cut(first.board);
    const second = bench.expectOneLeader({ among: bench.others(first.board) });
    bench.advance("1s");
    bench.heal(first.board);
    bench.advance("1s");
    expect(bench.world.network.counters.stale).toBeGreaterThan(50);
    expect(bench.expectOneLeader()).toEqual(second);
    bench.rest();
    bench.expectAgreement(bench.boards);
  });
});

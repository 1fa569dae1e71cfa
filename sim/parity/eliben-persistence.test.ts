import { describe, expect, it } from "vitest";
import { Raft, type RaftOptions, rules, simpleConfiguration } from "../../device/raft/index.ts";
import { createRandom } from "../../device/random.ts";
import { defaultReplicaOptions } from "../../device/replica/options.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { type SimulatedBench, simulate } from "../harness.ts";

/** A client's write of this value. */
const write = (value: number) => ({ op: "write", key: "x", value }) as const;

/** The committed values that a board knows, in order. */
function written(bench: SimulatedBench, board: string): readonly unknown[] {
  return bench.committedCommands(board).map((command) => Object(command).value);
}

describe("crashes and lost messages, as public suites test them", () => {
  it("given lost messages, when a client sends a command, then messages are repeated until the command is committed", () => {
    const bench = simulate({ boards: 3, timeout: "30s" });
    bench.expectReady();
    bench.noise({ lossPpm: 300_000 });
    bench.expectAnswer(write(7));
    bench.quiet();
    bench.expectCommitted();
    for (const board of bench.boards) expect(bench.peek(board, "x")).toBe(7);
    expect(bench.world.network.counters.lost.noise).toBeGreaterThan(0);
  });

  it("given a leader, when its cable is cut only briefly, then it remains leader in the same term", () => {
    const bench = simulate({ boards: 3 });
    const leader = bench.expectReady();
    for (let moment = 1; moment <= 5; moment += 1) {
      bench.cut(leader.board);
      bench.advance("40ms");
      bench.heal(leader.board);
      bench.advance("1s");
    }
    bench.expectAnswer(write(1));
    expect(bench.expectOneLeader()).toEqual(leader);
  });

  it("given a follower that crashed, when commands come, then the others commit them in the same term", () => {
    const bench = simulate({ boards: 3 });
    const leader = bench.expectReady();
    const [follower = "", other = ""] = bench.others(leader.board);
    bench.expectAnswer(write(5));
    bench.crash(follower);
    bench.expectAnswer(write(6));
    bench.expectCommitted([leader.board, other]);
    expect(written(bench, other)).toEqual([5, 6]);
    expect(bench.expectOneLeader()).toEqual(leader);
  });

  it("given a follower that crashed, when it restarts, then it has its old entries and receives the missing ones", () => {
    const bench = simulate({ boards: 3 });
    const { board } = bench.expectReady();
    const [follower = ""] = bench.others(board);
    for (const value of [5, 6, 7]) bench.expectAnswer(write(value));
    bench.expectCommitted();
    bench.crash(follower);
    bench.expectAnswer(write(8));
    bench.restart(follower);
    bench.expectCommitted([follower]);
    expect(written(bench, follower)).toEqual([5, 6, 7, 8]);
  });

  it("given a leader that crashed, when it restarts, then it follows its successor and has its log", () => {
    const bench = simulate({ boards: 3 });
    const first = bench.expectReady();
    for (const value of [5, 6, 7]) bench.expectAnswer(write(value));
    bench.crash(first.board);
    const second = bench.expectOneLeader();
    expect(second.term).toBeGreaterThan(first.term);
    bench.expectAnswer(write(8));
    bench.restart(first.board);
    bench.advance("1s");
    expect(bench.expectOneLeader()).toEqual(second);
    bench.expectAgreement(bench.boards);
    expect(written(bench, first.board)).toEqual([5, 6, 7, 8]);
  });

  it("given boards that all crashed or lost their power, when they restart, then no acknowledged entry is lost", () => {
    const bench = simulate({ boards: 3 });
    bench.expectReady();
    for (const value of [5, 6, 7]) bench.expectAnswer(write(value));
    for (const board of bench.boards) bench.crash(board);
    for (const board of bench.boards) bench.restart(board);
    bench.expectAnswer(write(8));
    for (const board of bench.boards) bench.powerCut(board);
    for (const board of bench.boards) bench.restart(board);
    bench.expectAnswer(write(9));
    bench.expectAgreement(bench.boards);
    for (const board of bench.boards) expect(written(bench, board)).toEqual([5, 6, 7, 8, 9]);
  });

  it("given many entries that only a cut-off leader has, when another board leads, then all of them are replaced, even after a crash", () => {
    const bench = simulate({ boards: 3, wiring: "direct", timeout: "200ms" });
    const { board: first } = bench.expectReady();
    const clients = ["c1", "c2", "c3", "c4"];
    for (const client of clients) bench.expectAnswer(write(5), { client });
    const majority = bench.others(first);
    bench.isolate(first);
    // The clients time out before they would repeat, so only the isolated board has their commands.
    const stranded = clients.map((client) => bench.begin(write(21), { client }));
    for (const pending of stranded) expect(bench.outcome(pending).type).toBe("info");
    expect(bench.log(first).filter(({ committed }) => !committed)).toHaveLength(4);

    bench.expectOneLeader({ among: majority });
    bench.advance("2s");
    for (const value of [8, 9, 10]) bench.expectAnswer(write(value));
    bench.healAll();
    bench.crash(first);
    bench.restart(first);
    bench.expectAgreement(bench.boards);
    for (const board of bench.boards) expect(written(bench, board)).toEqual([5, 5, 5, 5, 8, 9, 10]);
  });

  it.each(["crash", "cut"] as const)(
    "given a command just submitted, when the leader fails by %s, then the command is executed once",
    (verb) => {
      const bench = simulate({ boards: 3 });
      const first = bench.expectReady();
      const pending = bench.begin({ op: "append", key: "text", value: "once" });
      // Stop as soon as the leader has the entry in its log, before any follower answers.
      bench.world.runUntilTrue(() => bench.log(first.board).length > 1, 1_000_000);
      if (verb === "crash") bench.crash(first.board);
      else bench.cut(first.board);
      const second = bench.expectOneLeader({ among: bench.others(first.board) });
      if (verb === "crash") bench.restart(first.board);
      else bench.heal(first.board);
      expect(bench.outcome(pending)).toEqual({ type: "ok", result: null });
      expect(bench.expectOneLeader()).toEqual(second);
      bench.expectAgreement(bench.boards);
      for (const board of bench.boards) expect(bench.peek(board, "text")).toBe("once");
    },
  );
});

describe("promises kept over a power cut, as public suites test them", () => {
  it.each([
    ["asks for votes", "vote"],
    ["answers a candidate", "voteReply"],
    ["acknowledges an append", "appendAccepted"],
  ])(
    "given a board that %s, when its power is cut at that moment, then it has the same or a later term after its restart",
    (_, type) => {
      const sent: PeerMessage[] = [];
      const bench = simulate({ boards: 3, onMessage: (message) => message.type === type && sent.push(message) });
      const promises = 10;
      for (let round = 1; round <= promises; round += 1) {
        sent.length = 0;
        bench.work();
        if (type !== "appendAccepted") bench.crash(bench.expectReady().board);
        bench.world.runUntilTrue(() => sent.length > 0, 5_000_000);
        const [promise] = sent;
        if (promise === undefined || !("term" in promise)) throw new Error("No board made a promise.");
        bench.powerCut(promise.from);
        bench.restart(promise.from);
        bench.world.runUntilTrue(() => bench.status(promise.from)?.role !== "opening", 1_000_000);
        expect(bench.status(promise.from)?.term).toBeGreaterThanOrEqual(promise.term);
        bench.healAll();
        bench.expectReady();
      }
    },
  );

  it("given a candidate that voted for itself, when it receives an append of the term's leader, then it follows and votes for no other candidate", () => {
    const raft = candidate();
    const { term } = raft;
    raft.step({ type: "append", from: "b", to: "a", term, prevIndex: 0, prevTerm: 0, entries: [], commit: 0 });
    expect(raft.role).toBe("follower");
    expect(grants(raft, term)).toBe(false);
  });

  it("given a candidate that voted for itself, when a candidate of a later term requests a vote, then it can get it", () => {
    const raft = candidate();
    expect(grants(raft, raft.term + 1)).toBe(true);
  });
});

/** Whether the board votes for c. */
function grants(raft: Raft, term: number): boolean {
  drain(raft);
  raft.step({ type: "vote", from: "c", to: "a", term, lastIndex: 0, lastTerm: 0, transfer: true });
  return drain(raft).some((message) => message.type === "voteReply" && message.granted);
}

/** Creates board a of three as a candidate. Its disk completes saves immediately. */
function candidate(): Raft {
  const options: RaftOptions = defaultReplicaOptions.raft;
  const raft = new Raft({
    id: "a",
    initial: simpleConfiguration(["a", "b", "c"]),
    hardState: { term: 0, votedFor: null },
    log: { snapshot: null, entries: [] },
    options,
    random: createRandom(1),
    now: 0,
    rules,
  });
  raft.tick(options.electionTimeoutMaxUs);
  drain(raft);
  raft.step({ type: "preVoteReply", from: "b", to: "a", term: 1, granted: true });
  drain(raft);
  expect(raft.role).toBe("candidate");
  return raft;
}

/** Completes all saves and returns all messages that the board sends. */
function drain(raft: Raft): readonly PeerMessage[] {
  const sent: PeerMessage[] = [];
  for (let effects = raft.drain(); effects !== null; effects = raft.drain()) {
    sent.push(...effects.send, ...effects.held);
    if (effects.save !== null) raft.saved(effects.save.id);
  }
  return sent;
}

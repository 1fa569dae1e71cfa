import { describe, expect, it } from "vitest";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { type SimulatedBench, simulate } from "../harness.ts";

const write = (value: number) => ({ op: "write", key: "x", value }) as const;

describe("a board with an empty disk", () => {
  it.each([1, 2, 3, 4, 5])(
    "given a leader that is cut off together with the joining board (seed %i), when the cables are healed, then the board becomes a voter",
    (seed) => {
      const accepted: PeerMessage[] = [];
      const bench = simulate({
        wiring: "direct",
        seed,
        onMessage: (message) => message.type === "join" && message.offer !== null && accepted.push(message),
      });
      const { board: leader } = bench.expectReady();
      const [wiped = "", ...others] = bench.others(leader);
      bench.expectAnswer(write(1));
      bench.wipe(wiped);
      bench.restart(wiped);
      // The broker withholds its requests until the leader is connected to it again.
      bench.world.network.setWithheld(wiped, leader, true);
      bench.advance("3s");
      bench.world.network.setWithheld(wiped, leader, false);
      expect(bench.world.runUntilTrue(() => accepted.length > 0, 2_000_000)).toBe(true);
      bench.partition([leader, wiped], others);
      bench.advance("1s");
      // The admission reached only the new board.
      expect(bench.status(wiped)?.lastIndex).toBeGreaterThan(0);
      bench.expectOneLeader({ among: others });
      bench.healAll();
      bench.expectMembers(bench.boards);
      bench.expectAgreement(bench.boards);
    },
  );
});

/** Restarts every board from a snapshot, so that the leader changes too. */
function changeEverything(bench: SimulatedBench): void {
  for (let value = 0; value < 30; value += 1) bench.expectAnswer(write(value));
  for (const board of bench.boards) {
    bench.crash(board);
    bench.advance("2s");
    bench.restart(board);
    bench.advance("2s");
  }
  expect(bench.world.leader?.replica?.raft?.snapshotIndex).toBeGreaterThan(0);
}

describe("an operator's decisions", () => {
  const settings = { replica: { snapshotAfterEntries: 10, trailingEntries: 1 } };

  it("given a demoted voter, when leaders change and boards restart and lose their disks, then it remains a learner until it is added", () => {
    const bench = simulate(settings);
    const [demoted = ""] = bench.others(bench.expectReady().board);
    bench.demoteMember(demoted);
    bench.expectMembers(bench.others(demoted), { learners: [demoted] });
    changeEverything(bench);
    bench.wipe(demoted);
    bench.restart(demoted);
    bench.advance("10s");
    bench.expectMembers(bench.others(demoted), { learners: [demoted] });
    bench.addMember(demoted);
    bench.expectMembers(bench.boards);
  });

  it("given a removed board, when leaders change and boards restart and lose their disks, then it does not join until it is added", () => {
    const bench = simulate(settings);
    const [removed = ""] = bench.others(bench.expectReady().board);
    bench.removeMember(removed);
    bench.expectMembers(bench.others(removed));
    changeEverything(bench);
    bench.expectMembers(bench.others(removed));
    bench.wipe(removed);
    bench.restart(removed);
    bench.advance("10s");
    bench.expectMembers(bench.others(removed));
    expect(bench.status(removed)?.role).toBe("joining");
    bench.addMember(removed);
    bench.expectMembers(bench.boards);
  });

  it("given a board that is catching up, when another is removed, then the first still becomes a voter", () => {
    const bench = simulate();
    const [wiped = "", removed = ""] = bench.others(bench.expectReady().board);
    bench.wipe(wiped);
    bench.restart(wiped);
    const isLearning = () => (bench.world.leader?.replica?.raft?.configuration.learners.length ?? 0) > 0;
    expect(bench.world.runUntilTrue(isLearning, 5_000_000)).toBe(true);
    bench.removeMember(removed);
    bench.advance("1s");
    bench.removeMember(removed);
    bench.expectMembers(bench.others(removed));
  });
});

describe("requests to join that arrive late", () => {
  it("given a board that lost its disk twice, when requests of its first new identity arrive minutes later, then the second remains a member", () => {
    const requests: PeerMessage[] = [];
    const bench = simulate({ onMessage: (message) => message.type === "join" && requests.push(message) });
    const [wiped = ""] = bench.others(bench.expectReady().board);
    for (const _time of ["first", "second"]) {
      bench.wipe(wiped);
      bench.restart(wiped);
      bench.advance("5s");
      bench.expectMembers(bench.boards);
    }
    const member = bench.status(wiped)?.member;
    const late = requests.filter(({ from }) => from !== member);
    expect(late.some((request) => request.type === "join" && request.offer !== null)).toBe(true);
    // The board has no power, so these requests are the only sign of it.
    bench.powerCut(wiped);
    bench.advance("2m");
    for (const request of late) for (const { replica } of bench.world.boards) replica?.receive(request);
    bench.advance("5s");
    expect(bench.world.leader?.replica?.raft?.configuration.voters).toContain(member);
    bench.restart(wiped);
    bench.expectAgreement(bench.boards);
  });
});

describe("a disk that lost a completed flush", () => {
  it.each([
    ["the marks beside its log show the loss", true],
    ["only its leader can detect the loss", false],
  ])("given that %s, when the board restarts, then it joins under a new identity", (_, leavesMarks) => {
    const bench = simulate({ replica: { rejoinAfterDamage: true } });
    const [board = ""] = bench.others(bench.expectReady().board);
    for (let value = 0; value < 10; value += 1) bench.expectAnswer(write(value));
    bench.world.loseFlush(board, leavesMarks);
    bench.restart(board);
    bench.work();
    bench.advance("5s");
    bench.rest();
    expect(bench.status(board)?.member).not.toBe(board);
    bench.expectMembers(bench.boards);
    bench.expectAgreement();
  });
});

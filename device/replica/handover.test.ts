import { expect, test } from "vitest";
import { createMachines } from "../machine/machines.ts";
import { acknowledge, type Board, elect, register, replicate, startOneOfThree } from "./board.fixture.ts";
import { defaultReplicaOptions } from "./options.ts";

const { electionTimeoutMinUs, electionTimeoutMaxUs } = defaultReplicaOptions.raft;
const operator = { client: "controller", request: 1 };
const transferTo = ({ replica }: Board, to: string) => replica.request({ type: "transfer", ...operator, to }, 0);

function startLeader(board: Board = startOneOfThree()): Board {
  acknowledge(elect(board));
  return board;
}

/** Requests the leadership for the cache's leader, and lets the next entry be flushed. Returns the targets of handovers. */
function handOver(board: Board, { to = "pi-2", token = 7, reached = ["pi-1", "pi-3"], flush = acknowledge } = {}) {
  board.events.length = 0;
  board.replica.handover.requested(to, token, reached);
  register(board, board.replica.status.lastIndex);
  flush(board);
  return board.events.filter(({ type, reason }) => type === "transfer" && reason !== undefined).map(({ to }) => to);
}

const flushAfter = (us: number) => (board: Board) => {
  board.pass(us);
  acknowledge(board);
};

/** Lets a transfer time out while the followers stay in contact. */
function abandonTransfer(board: Board): void {
  for (let us = 0; us <= electionTimeoutMaxUs; us += 100_000) {
    board.runFor(100_000);
    acknowledge(board);
  }
  expect([board.replica.status.role, board.replica.raft.pending.leadershipTransfers]).toEqual(["leader", 0]);
}

test.each([
  ["the request names no voter", { to: "pi-9", reached: ["pi-1", "pi-2", "pi-3"] }],
  ["the cache's leader has not reached a member", { reached: ["pi-1"] }],
  ["a follower flushes late", { flush: flushAfter(electionTimeoutMinUs / 3 + 1) }],
])("given that %s, then the leader stays, and a later request with that token counts", (_, doubt) => {
  const board = startLeader();
  expect(handOver(board, doubt)).toEqual([]);
  expect(handOver(board, { flush: flushAfter(electionTimeoutMinUs / 3) })).toEqual(["pi-2"]);
});

test.each(["pi-1", "pi-2", "pi-3"])("given that %s has not flushed the next entry, then the handover waits", (slow) => {
  const flush = ({ replica, disk }: Board): void => {
    if (slow !== "pi-1") disk.settle();
    for (const from of ["pi-2", "pi-3"].filter((follower) => follower !== slow))
      replica.receive({ type: "appendAccepted", from, to: "pi-1", term: 1, matchIndex: 2 });
  };
  const board = startLeader();
  expect(handOver(board, { flush })).toEqual([]);
  acknowledge(board);
  expect(board.sent).toContainEqual(expect.objectContaining({ type: "timeoutNow", to: "pi-2" }));
});

test("given a handover that has failed, then only a higher token begins another", () => {
  const board = startLeader();
  handOver(board);
  abandonTransfer(board);
  expect([6, 7, 8].map((token) => handOver(board, { token }))).toEqual([[], [], ["pi-2"]]);
});

test("given a running handover, then an operator must retry until it has ended", () => {
  const board = startLeader();
  handOver(board);
  transferTo(board, "pi-3");
  abandonTransfer(board);
  transferTo(board, "pi-3");
  expect(board.replies.slice(-2)).toMatchObject([{ outcome: { kind: "retry" } }, { outcome: { kind: "ok" } }]);
});

test.each([
  ["pi-1", []],
  ["pi-9", ["pi-2"]],
])("given an operator who asks for %s as the leader, then there are handovers to %j in that term", (to, targets) => {
  const board = startLeader();
  transferTo(board, to);
  expect(handOver(board)).toEqual(targets);
});

test("given a leader that its predecessor has chosen, then it hands over only in a later term", () => {
  const board = startOneOfThree();
  replicate(board, []);
  board.replica.receive({ type: "timeoutNow", from: "pi-2", to: "pi-1", term: 1 });
  board.disk.settle();
  board.replica.receive({ type: "voteReply", from: "pi-2", to: "pi-1", term: 2, granted: true });
  acknowledge(board);
  expect([handOver(board), board.replica.status.role]).toEqual([[], "leader"]);
  board.runFor(3 * electionTimeoutMaxUs);
  expect(handOver(startLeader(board))).toEqual(["pi-2"]);
});

test("given a joint configuration, then the leader stays", () => {
  const board = startLeader();
  board.replica.raft.changeMembers({ voters: ["pi-2"], learners: [] }, false);
  expect(board.replica.raft.configuration.votersOutgoing).not.toEqual([]);
  expect(handOver(board)).toEqual([]);
});

test("given a machine whose clients depend on this leader, then the leader stays", () => {
  const [first, ...others] = createMachines();
  const machines = () => [Object.assign(first, { hasClientsAtLeader: () => true }), ...others];
  expect(handOver(startLeader(startOneOfThree({}, { machines })))).toEqual([]);
});

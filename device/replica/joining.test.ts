import { expect, test } from "vitest";
import { simpleConfiguration } from "../raft/index.ts";
import { MemoryDisk } from "../storage/memory-disk.fixture.ts";
import {
  acknowledge,
  type Board,
  elect,
  replicate,
  startBoard,
  startOneOfThree,
  threeBoards,
} from "./board.fixture.ts";
import { defaultReplicaOptions } from "./options.ts";

const everyUs = defaultReplicaOptions.raft.electionTimeoutMinUs;
const startEmpty = () => startBoard("pi-1", threeBoards, new MemoryDisk());
const take = ({ sent }: Board, wanted: string) => sent.splice(0).filter(({ type }) => type === wanted);
const asked = (board: Board) => take(board, "join").map(({ to }) => to);

test("given an empty disk, then the board asks to join at once under a new identity, and again until it has a leader", () => {
  const board = startEmpty();
  const { member } = board.replica.status;
  expect(member).toMatch(/^pi-1\.[0-9a-f]{8}$/);
  expect(asked(board)).toEqual(["pi-2", "pi-3"]);
  board.runFor(everyUs - 1);
  board.replica.wake();
  expect(asked(board)).toEqual([]);
  board.runFor(1);
  expect(asked(board)).toEqual(["pi-2", "pi-3"]);
  board.pass(everyUs);
  replicate(board, []);
  board.runFor(0);
  expect(asked(board)).toEqual([]);
  expect(board.statuses.map(({ role }) => role)).toEqual(["joining", "follower"]);
  expect(board.events.filter((event) => event.member === member).map(({ type }) => type)).toEqual([
    "reborn",
    "opened",
    "joining",
  ]);
});

test("given a member without a leader, then it asks ten times less often, and does not count as joining", () => {
  const board = startOneOfThree();
  board.runFor(10 * everyUs - 1);
  expect(asked(board)).toEqual([]);
  board.runFor(10 * everyUs);
  expect(asked(board)).toEqual(["pi-2", "pi-3"]);
  expect(board.statuses.map(({ role }) => role)).not.toContain("joining");
});

test("given offers, then the board accepts only the one for its present identity", () => {
  const board = startEmpty();
  const from = board.replica.status.member;
  const offer = { term: 1, index: 1, atUs: 0 };
  asked(board);
  for (const to of ["pi-1", from]) board.replica.receive({ type: "joinOffer", from: "pi-2.0000000a", to, offer });
  expect(board.sent).toEqual([{ type: "join", from, to: "pi-2", offer }]);
});

/** Lets a board ask pi-1, and accept any offer after `delayUs`. Returns the resulting configuration. */
function join(leader: Board, from: string, delayUs = 0) {
  leader.replica.receive({ type: "join", from, to: "pi-1", offer: null });
  leader.pass(delayUs);
  for (const { offer } of take(leader, "joinOffer")) leader.replica.receive({ type: "join", from, to: "pi-1", offer });
  return settleMembers(leader, ["pi-2"]);
}

function settleMembers(leader: Board, followers?: readonly string[]) {
  for (let round = 0; round < 4; round += 1) acknowledge(leader, followers);
  return leader.replica.raft.configuration;
}

function setMembers(leader: Board, voters: readonly string[], learners: readonly string[] = []) {
  leader.replica.request({ type: "changeMembers", client: "controller", request: 1, voters, learners }, 0);
  return settleMembers(leader);
}

function startLeader(): Board {
  const leader = elect(startOneOfThree());
  acknowledge(leader);
  return leader;
}

test("given a board that keeps losing its disk, then each identity replaces the last, and votes once it has caught up", () => {
  const leader = startLeader();
  for (const member of ["pi-3.0000000a", "pi-3.0000000b"])
    expect(join(leader, member, everyUs)).toEqual(simpleConfiguration(["pi-1", "pi-2"], [member]));
  expect(settleMembers(leader, ["pi-2", "pi-3.0000000b"])).toEqual(
    simpleConfiguration(["pi-1", "pi-2", "pi-3.0000000b"]),
  );
});

test.each([
  ["a member", "pi-3", 0],
  ["a board that accepts too late", "pi-4", everyUs + 1],
])("given %s, then its request changes nothing", (_, from, delayUs) => {
  expect(join(startLeader(), from, delayUs)).toEqual(simpleConfiguration(threeBoards));
});

test("given an operator's choices, then a demoted board stays a learner and a removed one stays out, until it is added", () => {
  const leader = startLeader();
  expect(setMembers(leader, ["pi-1", "pi-2"], ["pi-3"]).learners).toEqual(["pi-3"]);
  setMembers(leader, ["pi-1", "pi-2"]);
  const withNewBoard = simpleConfiguration(["pi-1", "pi-2"], ["pi-4"], ["pi-3"]);
  expect(setMembers(leader, ["pi-1", "pi-2", "pi-4"])).toEqual(withNewBoard);
  expect(join(leader, "pi-3.0000000a")).toEqual(withNewBoard);
  expect(setMembers(leader, threeBoards)).toMatchObject({ voters: threeBoards, pinned: ["pi-4"] });
});

test("given a replacement that has to catch up, then the operator cannot remove a voter with the same change", () => {
  const leader = startLeader();
  expect(setMembers(leader, ["pi-1", "pi-2", "pi-4"])).toEqual(simpleConfiguration(threeBoards));
  expect(leader.replies).toMatchObject([{ outcome: { kind: "refused" } }]);
});

import { expect, test } from "vitest";
import { encodeCommand } from "../machine/log-command.ts";
import { simpleConfiguration } from "../raft/index.ts";
import { MemoryDisk } from "../storage/memory-disk.fixture.ts";
import {
  acknowledge,
  elect,
  formattedDisk,
  register,
  replicate,
  startBoard,
  startOneOfThree,
  threeBoards,
} from "./board.fixture.ts";
import { consensusViewOf } from "./view.ts";

const broken = { kind: "failed", message: "The disk is broken." } as const;
const heartbeat = { type: "heartbeat", from: "pi-2", to: "pi-1", term: 1, commit: 0, match: 0, round: 1 } as const;
const stamp = { member: "pi-2", life: 1, founding: { id: "a" }, started: 0, saved: 0 };

/** All that gateways see of a replica. */
function viewOf(replica) {
  const { requestHandover: _, ...questions } = consensusViewOf(() => replica);
  return Object.fromEntries(Object.entries(questions).map(([name, ask]) => [name, ask()]));
}

test("given a board that still reads its disk, then it shows nothing and ignores all input", () => {
  const peersDisk = new MemoryDisk();
  const { replica, sent, replies } = startOneOfThree({}, { peersDisk });
  replica.receive(heartbeat);
  replica.request({ type: "register", client: "alice", request: 1 }, 0);
  replica.wake();
  for (const part of ["raft", "machines", "guard", "whyNotServing", "founding", "quota", "handover", "pending"])
    expect(replica[part], part).toBeNull();
  expect([sent, replies, replica.waiting, replica.nextWakeUs(), replica.cluster.voters]).toEqual([
    [],
    [],
    {},
    Infinity,
    0,
  ]);
  expect(replica.status).toMatchObject({ member: "pi-1", role: "opening", leader: null });
  const progress = { applied: 0, committed: 0 };
  const nothing = {
    leader: null,
    founding: null,
    hasJoined: false,
    members: [],
    removedBoards: [],
    progress,
  };
  expect([viewOf(replica), viewOf(null)]).toEqual([nothing, nothing]);
  peersDisk.settle();
  expect([replica.status.role, replica.status.term, viewOf(replica).leader]).toEqual(["follower", 0, null]);
});

test("given a new board that follows, then gateways see boards by name, and that it has joined once that is committed", () => {
  const board = startBoard("pi-1", threeBoards, new MemoryDisk());
  const { replica } = board;
  const log = [simpleConfiguration(threeBoards), simpleConfiguration(["pi-2"], [replica.status.member], ["pi-3"])];
  replicate(board, log, 1);
  expect(viewOf(replica)).toMatchObject({ leader: "pi-2", hasJoined: false, removedBoards: ["pi-3"] });
  expect(viewOf(replica).members.toSorted()).toEqual(["pi-1", "pi-2"]);
  replicate(board, log, 5);
  replicate(board, log, 2);
  expect(viewOf(replica)).toMatchObject({ hasJoined: true, progress: { applied: 2, committed: 5 } });
  expect(replica.cluster).toMatchObject({ voters: 1, quotaBytes: Infinity });
});

test("given changes of role, term and leader, then each is published once, and only a leader takes requests", () => {
  const board = elect(startOneOfThree());
  register(board);
  acknowledge(board);
  for (const term of [2, 2, 3]) board.replica.receive({ ...heartbeat, term });
  for (const gone of ["pi-3", "pi-2"]) {
    expect(board.replica.status.leader).toBe("pi-2");
    board.replica.boardGone(gone);
  }
  expect(board.statuses.map(({ role, term, leader }) => `${role} ${term} ${leader}`)).toEqual([
    "follower 0 null",
    "preCandidate 0 null",
    "candidate 1 null",
    "leader 1 pi-1",
    "follower 2 pi-2",
    "follower 3 pi-2",
    "follower 3 null",
  ]);
  expect(board.subscriptions).toEqual([true, false]);
});

test("given the only voter of a cluster that a restore has replaced, then it leaves the requests to the successor", () => {
  const { replica, subscriptions } = startBoard("pi-1", ["pi-1"]);
  replica.stampOverheard("pi-2", {
    ...stamp,
    claim: "quorum",
    founding: { id: "b", lineage: { index: 100, roots: null } },
  });
  expect([replica.status.role, subscriptions]).toEqual(["leader", [true, false]]);
});

const unknown = { client: "c", session: 1, request: 1, firstPending: 1, machine: "queue", command: {}, timeMs: 0 };

test.each([
  ["an entry cannot be saved", /broken/, broken, (board) => replicate(board, [simpleConfiguration(threeBoards)], 0)],
  ["the cluster's identity cannot be saved", /broken/, broken, (board) => board.replica.receive(heartbeat, stamp)],
  [
    "it lacks the machine of a command",
    /queue/,
    null,
    (board) =>
      replicate(board, [
        encodeCommand({ kind: "register", client: "c", timeMs: 0 }),
        encodeCommand({ kind: "command", ...unknown }),
      ]),
  ],
])("given a follower, when %s, then it stops with one reason, and stays silent", (_, reason, error, cause) => {
  const board = startOneOfThree();
  const { replica, disk, events, sent, replies } = board;
  replicate(board, []);
  disk.error = error;
  cause(board);
  disk.settle();
  sent.length = 0;
  replica.receive(heartbeat);
  register(board);
  expect(events.filter(({ type }) => type === "stopped")).toEqual([
    { type: "stopped", reason: expect.stringMatching(reason), invariant: null },
  ]);
  expect([replica.status.role, replica.nextWakeUs(), sent, replies]).toEqual(["stopped", Infinity, [], []]);
});

test.each([
  ["is empty and cannot be written", () => Object.assign(new MemoryDisk(), { error: broken }), [], /broken/],
  ["belongs to another board", () => formattedDisk("pi-2"), [], /pi-2/],
  [
    "has lost its boot record",
    () => {
      const { disk } = elect(startOneOfThree());
      disk.files.delete("boot");
      return disk;
    },
    ["damaged"],
    /boot is damaged.*only copy/,
  ],
])("given a disk that %s, then the board stops with the reason and changes no file", (_, prepare, before, reason) => {
  const disk = prepare();
  const { files } = disk.copy();
  const { events } = startBoard("pi-1", threeBoards, disk);
  expect(events.map(({ type }) => type)).toEqual([...before, "stopped"]);
  expect([events.at(-1).reason, disk.files]).toEqual([expect.stringMatching(reason), files]);
});

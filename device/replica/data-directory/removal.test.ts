import { expect, test } from "vitest";
import { contentLabels } from "../../machine/labels.ts";
import { simpleConfiguration } from "../../raft/index.ts";
import { MemoryDisk } from "../../storage/memory-disk.fixture.ts";
import { sealText } from "../../storage/sealed-text.ts";
import { stampValidUs } from "../../transport/stamp.ts";
import { startBoard } from "../board.fixture.ts";
import { defaultReplicaOptions } from "../options.ts";

const boards = ["pi-1", "pi-2", "pi-3"];
const plain = { member: "pi-2", life: 1, founding: { id: "a" }, started: 0, saved: 0 };
const reporting = { ...plain, removed: { boards: ["pi-1"], index: 2, term: 1 } };
const all = simpleConfiguration(boards);
const without = (board: string) =>
  simpleConfiguration(
    boards.filter((other) => other !== board),
    [],
    [board],
  );

/** Sends pi-1 a log with these configurations. */
function append({ replica, disk }, configurations, commit = configurations.length): void {
  const entries = configurations.map((configuration, at) => ({
    kind: "configuration",
    index: at + 1,
    term: 1,
    configuration,
  }));
  const route = { from: "pi-2", to: "pi-1", term: 1 };
  replica.receive({ type: "append", ...route, prevIndex: 0, prevTerm: 0, entries, commit }, plain);
  disk.settle();
}

function startFollower() {
  const board = startBoard("pi-1", boards, undefined, { ...defaultReplicaOptions, storage: { labels: contentLabels } });
  append(board, [all]);
  return board;
}

test.each(["stampReported", "stampOverheard"])(
  "given a removal by %s, then the board answers no stale read, even after a restart without its peers",
  (input) => {
    const before = startFollower();
    before.replica[input]("pi-2", reporting);
    before.disk.settle();
    for (const { replica, replies } of [before, startBoard("pi-1", boards, before.disk)]) {
      const query = { op: "read", key: "x" };
      replica.request({ type: "query", client: "c", request: 1, machine: "kv", query, mode: "stale" }, 0);
      expect(replies).toMatchObject([{ outcome: { kind: "retry", error: expect.stringContaining("removed") } }]);
    }
  },
);

test("given a board that is added again, then it serves once it has that entry, whatever a lagging board reports", () => {
  const board = startFollower();
  board.replica.stampReported("pi-2", reporting);
  append(board, [all, without("pi-1")]);
  expect(board.replica.waiting).toEqual({ isRemoved: true });
  append(board, [all, without("pi-1"), all]);
  for (const { replica } of [board, startBoard("pi-1", boards, board.disk)]) {
    replica.stampReported("pi-3", { ...reporting, member: "pi-3" });
    expect(replica.whyNotServing).toBeNull();
  }
});

test("given a longer log of a deposed leader, then the report still counts", () => {
  const board = startFollower();
  append(board, [all, all, all], 1);
  board.replica.stampReported("pi-2", { ...plain, removed: { ...reporting.removed, term: 2 } });
  board.disk.settle();
  expect(board.replica.waiting).toEqual({ isRemoved: true });
});

test("given a report from another cluster, then the board ignores it", () => {
  const { replica } = startFollower();
  replica.stampReported("pi-2", { ...reporting, founding: { id: "b" } });
  expect(replica.whyNotServing).toBeNull();
});

test("given a report from a spare directory that is gone, then the board serves again while it has a leader", () => {
  const board = startFollower();
  board.replica.stampReported("pi-3", { ...reporting, member: "pi-3" });
  append(board, [all]);
  expect(board.replica.waiting).toEqual({ isRemoved: true });
  board.pass(stampValidUs + 1);
  append(board, [all]);
  expect(board.replica.whyNotServing).toBeNull();
});

test("given another board's removal, then the stamp names it only when it is committed", () => {
  const board = startFollower();
  append(board, [all, without("pi-3")], 1);
  expect(board.replica.guard.stamp.removed).toBeUndefined();
  append(board, [all, without("pi-3")]);
  expect(board.replica.guard.stamp.removed).toEqual({ boards: ["pi-3"], index: 2, term: 1 });
});

test("given a report, then the board serves until one write has stored it", () => {
  const { replica, disk } = startFollower();
  disk.journal.length = 0;
  replica.stampReported("pi-2", reporting);
  expect(replica.whyNotServing).toBeNull();
  disk.settle();
  expect([replica.waiting, disk.journal]).toEqual([{ isRemoved: true }, ["replace boot"]]);
  const restarted = startBoard("pi-1", boards, disk).replica;
  expect(restarted.waiting).toEqual({ isRemoved: true });
});

test("given the entry of its own removal, then the board serves until that is durable", () => {
  const { replica, disk } = startFollower();
  append({ replica, disk: { settle: () => undefined } }, [all, without("pi-1")]);
  expect(replica.whyNotServing).toBeNull();
  disk.settle();
  expect(replica.waiting).toEqual({ isRemoved: true });
});

test("given a disk that fails to store the removal, then the board stops", () => {
  const { replica, disk } = startFollower();
  disk.error = { kind: "failed", message: "The disk is broken." };
  replica.stampReported("pi-2", reporting);
  disk.settle();
  expect(replica.status.role).toBe("stopped");
});

test("given a removal that format 8 has stored, then it lasts, and ends when the board is added again", () => {
  const { disk } = startFollower();
  const stored = { founding: "a", members: [], removal: { index: 2, term: 1 } };
  disk.files.set("peers", sealText("adrift-peers", JSON.stringify(stored)));
  startBoard("pi-1", boards, disk).replica.stampReported("pi-2", { ...reporting, saved: 5 });
  disk.settle();
  const board = startBoard("pi-1", boards, disk);
  expect(board.replica.waiting).toEqual({ isRemoved: true });
  append(board, [all, without("pi-1"), all]);
  expect(board.replica.waiting).toEqual({});
});

test("given a report that arrives while the disk is read, then it counts from the start", () => {
  const peersDisk = new MemoryDisk();
  const { replica, disk } = startBoard("pi-1", boards, startFollower().disk, undefined, { peersDisk });
  replica.stampReported("pi-2", reporting);
  peersDisk.settle();
  disk.settle();
  expect(replica.waiting).toEqual({ isRemoved: true });
});

test.each([
  ["the board has no leader", (board) => board.replica.boardGone("pi-2")],
  ["it is repeated", (board) => board.replica.stampReported("pi-2", reporting)],
])("given an old report, then it still counts while %s", (_, meanwhile) => {
  const board = startFollower();
  board.replica.stampReported("pi-2", reporting);
  board.disk.settle();
  board.pass(stampValidUs + 1);
  meanwhile(board);
  board.replica.stampReported("pi-3", { ...plain, member: "pi-3" });
  board.disk.settle();
  expect(board.replica.waiting).toEqual({ isRemoved: true });
});

test("given a committed removal, then one status is published at once, from which the removed board learns of it", () => {
  const board = startFollower();
  board.statuses.length = 0;
  for (const _ of [1, 2]) append(board, [all, without("pi-3")]);
  expect(board.statuses).toHaveLength(1);
  board.replica.stampReported("pi-2", { ...plain, removed: { ...reporting.removed, index: 3 } });
  board.disk.settle();
  expect(board.statuses).toHaveLength(2);
});

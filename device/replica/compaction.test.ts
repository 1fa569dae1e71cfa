import { expect, test } from "vitest";
import { simpleConfiguration } from "../raft/index.ts";
import { MemoryDisk } from "../storage/memory-disk.fixture.ts";
import { type Board, register, replicate, startBoard, threeBoards } from "./board.fixture.ts";
import { defaultReplicaOptions, type ReplicaOptions } from "./options.ts";

test("given a long log on its disk, when a board starts, then it takes its first snapshot after it has applied the whole log", () => {
  const { replica: before, disk } = startBoard("pi-1", ["pi-1"]);
  for (let request = 1; request <= 50; request += 1) {
    before.request({ type: "register", client: "alice", request }, 0);
    disk.settle();
  }
  const raft = { ...defaultReplicaOptions.raft, applyBytesMax: 200 };
  const { replica, snapshots } = startBoard("pi-1", ["pi-1"], disk, {
    ...defaultReplicaOptions,
    raft,
    snapshotAfterEntries: 10,
  });
  for (let turn = 0; turn < 50; turn += 1) replica.wake();
  disk.settle();
  expect(replica.raft?.appliedIndex).toBe(52);
  expect(snapshots.map(({ index }) => index)).toEqual([52]);
});

const startAlone = (options: Partial<ReplicaOptions>, disk?: MemoryDisk) =>
  startBoard("pi-1", ["pi-1"], disk, { ...defaultReplicaOptions, ...options });
const reported = ({ events }: Board) => events.flatMap((event) => (event.type === "compacted" ? [event.index] : []));

/** Opens sessions until the log ends at `lastIndex`. Each takes about 100 bytes of log. */
function fill(board: Board, lastIndex: number): Board {
  for (let request = board.replica.status.lastIndex; request < lastIndex; request += 1) {
    register(board, request);
    board.disk.settle();
  }
  return board;
}

test("given a limit of entries, then a snapshot is taken and reported each time it is reached, even across a restart", () => {
  const before = fill(startAlone({ snapshotAfterEntries: 10 }), 25);
  expect(reported(before)).toEqual([10, 20]);
  expect(fill(startAlone({ snapshotAfterEntries: 10 }, before.disk), 30).snapshots).toHaveLength(1);
});

test.each([
  [{}, 0, 0],
  [{ snapshotAfterBytes: 2_000 }, 2, 5],
  [{ replayBytesMax: 2_000 }, 2, 6],
  [{ snapshotAfterBytes: 1 }, 4, 25],
  [{ snapshotAfterBytes: 1, replayBytesMax: 1 }, 80, 80],
])("given %j and 80 entries, then the size of the log causes %i to %i snapshots", (options, least, most) => {
  const { snapshots } = fill(startAlone(options), 80);
  expect(snapshots.length).toBeGreaterThanOrEqual(least);
  expect(snapshots.length).toBeLessThanOrEqual(most);
});

test.each([
  [{ trailingEntries: 3 }, 3],
  [{ trailingEntries: 3, trailingBytesMax: 1 }, 0],
])("given %j, then %i entries before the snapshot stay in memory", (options, kept) => {
  const { replica } = fill(startAlone({ snapshotAfterEntries: 10, ...options }), 10);
  expect(replica.raft.snapshotIndex - replica.raft.baseIndex).toBe(kept);
});

test("given a disk that fails during a snapshot, then the snapshot is not reported", () => {
  const board = fill(startAlone({ snapshotAfterEntries: 3 }), 2);
  register(board);
  board.disk.step();
  board.disk.error = { kind: "failed", message: "The disk is broken." };
  board.disk.settle();
  expect([board.snapshots.length, reported(board)]).toEqual([1, []]);
});

test("given a new board, then it takes no snapshot before the entry that admits it, since it only guesses the voters", () => {
  const board = startBoard("pi-1", threeBoards, new MemoryDisk(), {
    ...defaultReplicaOptions,
    snapshotAfterEntries: 1,
  });
  const log = [simpleConfiguration(threeBoards), simpleConfiguration(["pi-2", "pi-3"], [board.replica.status.member])];
  replicate(board, log, 1);
  expect(reported(board)).toEqual([]);
  replicate(board, log, 2);
  expect(reported(board)).toEqual([2]);
});

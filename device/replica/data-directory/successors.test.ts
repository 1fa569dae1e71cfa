import { expect, test } from "vitest";
import { type ClusterIdentity, lineageOf } from "../../cluster-identity.ts";
import { contentLabels } from "../../machine/labels.ts";
import { decodeBootRecord } from "../../storage/boot-record.ts";
import { formatStorage } from "../../storage/index.ts";
import { MemoryDisk } from "../../storage/memory-disk.fixture.ts";
import { startBoard } from "../board.fixture.ts";
import { defaultReplicaOptions } from "../options.ts";
import { directoryRules } from "./rules.ts";

const boards = ["pi-1", "pi-2", "pi-3"];
const restored = (id: string, index: number, ...former) => ({ id, lineage: lineageOf(index, former) });
const old = { id: "a" };
const successor = restored("b", 100, old);
const stampOf = (member: string, founding: ClusterIdentity | null) => ({
  member,
  life: 1,
  founding,
  started: 0,
  saved: 0,
});

function follow({ replica, disk }, from: string, founding: ClusterIdentity, term = 1): void {
  replica.receive(
    { type: "heartbeat", from, to: "pi-1", term, commit: 0, match: 0, round: 1 },
    stampOf(from, founding),
  );
  disk.settle();
}

/** pi-1 after it has joined this cluster, and restarted. */
function startMemberOf(founding: ClusterIdentity) {
  const board = startBoard("pi-1", boards, undefined, { ...defaultReplicaOptions, storage: { labels: contentLabels } });
  follow(board, "pi-2", founding);
  return startBoard("pi-1", boards, board.disk);
}

test.each([
  ["the cluster of its backup", successor, old],
  ["the cluster whose data it has overwritten", restored("c", 100, { id: "f" }, old), old],
  ["the start of a chain", restored("c", 200, successor), old],
  ["the middle of a chain", restored("d", 300, restored("c", 200, successor)), successor],
  ["an earlier restore of its backup", restored("1", 101, old), successor],
  ["such a restore with the same index", restored("c", 100, old), successor],
  ["a restore of which it has seen only the id", restored("c", 200, { id: "b" }), successor],
  ["any cluster, if its backup names none", restored("c", 100, null), old],
  ["an earlier restore of such a backup", successor, restored("c", 99, null)],
])("a restore replaces %s, and not the reverse", (_, later, earlier) => {
  expect([directoryRules.replaces(later, earlier), directoryRules.replaces(earlier, later)]).toEqual([true, false]);
});

test("a restore replaces no unrelated cluster, and one without an identity only if it may stem from that", () => {
  const unrelated = [{ id: "f" }, restored("e", 1, { id: "f" }), null];
  expect(unrelated.filter((other) => directoryRules.replaces(successor, other))).toEqual([]);
  expect(directoryRules.replaces(restored("c", 100, null), null)).toBe(true);
});

const claiming = (board: string, claim?: string) => ({ ...stampOf(board, successor), ...(claim && { claim }) });
const report = { successor: { board: "pi-9", founding: successor, isFinal: true } };
const command = { type: "command", client: "c", session: 1, request: 1, firstPending: 1, machine: "kv", command: {} };

/** pi-1 as the leader and only voter of this cluster. */
function startAlone(founding: ClusterIdentity) {
  const disk = new MemoryDisk();
  formatStorage(disk, { cluster: "c", board: "pi-1", member: "pi-1" }, () => undefined, founding);
  disk.settle();
  return startBoard("pi-1", ["pi-1"], disk);
}

/** Passes stamps to a board, and returns the board by which it is replaced afterwards. */
function replacedAfter({ replica, disk }, ...stamps) {
  for (const stamp of stamps) replica.stampReported(stamp.member, stamp);
  disk.settle();
  return replica.waiting.replacedBy;
}

test("given a successor with a quorum, then the board stays stopped when that is gone, and after a restart", () => {
  const board = startMemberOf(old);
  expect(replacedAfter(board, claiming("pi-3", "quorum"))).toBe("pi-3");
  board.replica.boardGone("pi-3");
  for (const each of [board, startBoard("pi-1", boards, board.disk)]) {
    each.runFor(11_000_000);
    follow(each, "pi-2", old, 2);
    expect([each.replica.status.leader, each.replica.guard.stamp.successor?.isFinal]).toEqual([null, true]);
    expect(each.replica.whyNotServing).toContain("adrift recover --from pi-1");
  }
});

test("given a disk of a restore without a quorum, then the board keeps serving and changes no file", () => {
  const board = startMemberOf(old);
  const files = structuredClone(board.disk.files);
  expect([replacedAfter(board, claiming("pi-3")), board.disk.files]).toEqual([undefined, files]);
});

test("given a restored board, then it claims a quorum only while a majority of its voters runs", () => {
  const { replica, pass } = startMemberOf(successor);
  const claims = [replica.guard.stamp.claim];
  for (const end of [() => replica.boardGone("pi-2"), () => pass(5_000_000)]) {
    replica.stampReported("pi-2", stampOf("pi-2", successor));
    claims.push(replica.guard.stamp.claim);
    end();
    claims.push(replica.guard.stamp.claim);
  }
  expect(claims).toEqual([undefined, "quorum", undefined, "quorum", undefined]);
});

test("given a restored board without a quorum among old boards, then it does not serve", () => {
  const board = startMemberOf(successor);
  replacedAfter(board, stampOf("pi-2", old), stampOf("pi-3", old));
  expect(board.replica.whyNotServing).toContain("another cluster of the same name");
});

test.each([
  ["a member", [{ ...stampOf("pi-2", old), ...report }], "pi-9"],
  ["a former member", [{ ...stampOf("pi-7", old), ...report }], undefined],
  ["another cluster", [{ ...stampOf("pi-2", { id: "f" }), ...report }], undefined],
  ["format 8", [{ ...stampOf("pi-2", old), successor: { board: "pi-9", founding: successor } }], undefined],
  [
    "an older copy of a member",
    [
      { ...stampOf("pi-2", old), saved: 9 },
      { ...stampOf("pi-2", old), life: 2, ...report },
    ],
    undefined,
  ],
])("given that %s reports a successor, then only a member counts", (_, stamps, replacedBy) => {
  expect(replacedAfter(startMemberOf(old), ...stamps)).toBe(replacedBy);
});

test.each([
  ["has run with its own pi-3", ["pi-3", "pi-2"], undefined, "b"],
  ["has started without pi-3", ["pi-2"], "pi-3", undefined],
  ["has no quorum", [], "pi-3", undefined],
])("given a cluster that %s, and a restored pi-3 that is alone, then one of them stops", (_, peers, by, stray) => {
  const board = startMemberOf(old);
  replacedAfter(board, ...peers.map((peer) => stampOf(peer, old)));
  if (peers.includes("pi-2")) follow(board, "pi-2", old);
  replacedAfter(board, claiming("pi-3", "alone"));
  board.runFor(2_000_000);
  expect([replacedAfter(board), board.replica.guard.stamp.stray]).toEqual([by, stray]);
});

test("given a member that has seen its quorum but no leader yet, then it yields like those that start with it", () => {
  const board = startMemberOf(old);
  replacedAfter(board, stampOf("pi-2", old), claiming("pi-9", "alone"));
  follow(board, "pi-2", old, 2);
  expect([board.replica.status.leader, board.replica.whyNotServing]).toEqual([null, expect.any(String)]);
  board.runFor(2_000_000);
  expect(replacedAfter(board)).toBe("pi-9");
});

test("given a member that starts beside a stray disk, when its running cluster calls that a stray one, then it follows", () => {
  const board = startMemberOf(old);
  replacedAfter(board, claiming("pi-9", "alone"), { ...stampOf("pi-2", old), stray: "b" }, claiming("pi-9", "alone"));
  board.runFor(2_000_000);
  follow(board, "pi-2", old, 2);
  expect([board.replica.status.leader, board.replica.whyNotServing]).toEqual(["pi-2", null]);
});

test("given a member that has yielded to a stray disk, then it does not stop those that know better", () => {
  const board = startMemberOf(old);
  follow(board, "pi-2", old);
  replacedAfter(board, claiming("pi-9", "alone"));
  expect(replacedAfter(board, { ...stampOf("pi-3", old), ...report })).toBeUndefined();
});

test("given a restored board that is alone, then it waits for the old cluster's answer, and stops for good as a stray disk", () => {
  const board = startAlone(successor);
  board.replica.request(command, 0);
  const running = { ...stampOf("pi-2", old), saved: 9 };
  replacedAfter(board, running);
  expect([board.replica.guard.stamp.claim, board.replica.whyNotServing]).toEqual(["alone", expect.any(String)]);
  expect(replacedAfter(board, { ...running, stray: "b" })).toBe("pi-2");
  const { replica } = startBoard("pi-1", ["pi-1"], board.disk);
  expect([replica.waiting, replica.guard.stamp.claim]).toEqual([{ replacedBy: "pi-2" }, undefined]);
});

test("given a restored only voter that has had clients, then it claims a quorum, and is no stray disk", () => {
  const board = startAlone(successor);
  board.replica.request(command, 0);
  board.runFor(2_000_000);
  expect(replacedAfter(board, { ...stampOf("pi-2", old), saved: 9, stray: "b" })).toBeUndefined();
  expect([board.replica.guard.stamp.claim, board.replica.whyNotServing]).toEqual(["quorum", null]);
});

test("given a board that has joined the successor, then it stores format 8, and serves among a majority of old boards", () => {
  const { replica, disk } = startMemberOf(successor);
  replica.stampReported("pi-2", stampOf("pi-2", successor));
  for (const board of ["pi-3", "pi-5"]) replica.stampReported(board, stampOf(board, old));
  expect([decodeBootRecord(disk.files.get("boot")).label, replica.whyNotServing]).toEqual([8, null]);
});

test("given a board that has joined with an earlier release, then it takes the lineage after its update", () => {
  const board = startMemberOf({ id: successor.id });
  follow(board, "pi-2", successor);
  expect(startBoard("pi-1", boards, board.disk).replica.guard.stamp.founding).toEqual(successor);
});

test.each([successor, restored("b", 100, null)])(
  "given an empty board that sees both clusters, then it joins %j",
  (founding) => {
    const board = startBoard("pi-1", boards);
    board.replica.stampReported("pi-3", { ...stampOf("pi-3", founding), claim: "quorum" });
    follow(board, "pi-2", old);
    follow(board, "pi-3", founding);
    expect([board.replica.founding, board.replica.whyNotServing]).toEqual(["b", null]);
  },
);

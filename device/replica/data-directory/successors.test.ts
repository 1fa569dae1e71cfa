import { expect, test } from "vitest";
import { type ClusterIdentity, lineageOf } from "../../cluster-identity.ts";
import { contentLabels } from "../../machine/labels.ts";
import { stampValidUs } from "../../transport/stamp.ts";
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

test("given a board that sees its successor, then it changes no file, and serves again when that has been gone for a while", () => {
  const board = startMemberOf(old);
  const { replica, disk, pass } = board;
  const files = structuredClone(disk.files);
  replica.stampReported("pi-3", stampOf("pi-3", successor));
  follow(board, "pi-2", old, 2);
  replica.boardGone("pi-3");
  expect([replica.waiting, replica.status.leader, disk.files]).toEqual([{ replacedBy: "pi-3" }, null, files]);
  expect(replica.whyNotServing).toContain("replaced");
  pass(stampValidUs);
  replica.wake();
  follow(board, "pi-2", old, 2);
  expect([replica.whyNotServing, replica.status.leader]).toEqual([null, "pi-2"]);
});

test("given that only another member sees the successor, then this one stops too, but does not repeat the report", () => {
  const other = startMemberOf(old).replica;
  other.stampOverheard("pi-9", stampOf("pi-9", successor));
  const { replica } = startMemberOf(old);
  replica.stampReported("pi-2", { ...other.guard.stamp, member: "pi-2" });
  expect([replica.waiting, replica.guard.stamp.successor]).toEqual([{ replacedBy: "pi-9" }, undefined]);
  replica.stampReported("pi-2", stampOf("pi-2", old));
  expect(replica.whyNotServing).toBeNull();
});

test("given a board that has joined the successor, then it stores format 8, and serves among a majority of old boards", () => {
  const { replica } = startMemberOf(successor);
  for (const board of ["pi-2", "pi-3"]) replica.stampReported(board, stampOf(board, old));
  expect([replica.formats.inUse(), replica.whyNotServing]).toEqual([8, null]);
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
    board.replica.stampReported("pi-3", stampOf("pi-3", founding));
    follow(board, "pi-2", old);
    follow(board, "pi-3", founding);
    expect([board.replica.founding, board.replica.whyNotServing]).toEqual(["b", null]);
  },
);

import { expect, test } from "vitest";
import type { Stamp } from "../../transport/stamp.ts";
import { startBoard } from "../board.fixture.ts";
import { cardRules } from "./rules.ts";

const boards = ["pi-1", "pi-2", "pi-3"];
const stampOf = (fields: Partial<Stamp>): Stamp => ({
  member: "pi-2",
  life: 1,
  founding: { id: "a" },
  started: 0,
  saved: 0,
  ...fields,
});
const heartbeat = (term: number) =>
  ({ type: "heartbeat", from: "pi-2", to: "pi-1", term, commit: 0, match: 0, round: 1 }) as const;
const inherited = { founding: { id: "a", isInherited: true } } as const;

/** pi-1 as a follower of pi-2 in the cluster `a`. It has seen that card at record 9. */
function startFollower() {
  const board = startBoard("pi-1", boards);
  for (const _ of [1, 2]) board.replica.receive(heartbeat(1), stampOf({ saved: 9 }));
  board.disk.settle();
  return startBoard("pi-1", boards, board.disk);
}

test.each([
  ["another identity", {}, { founding: { id: "b" } }, false],
  ["an identity that was never settled", {}, { founding: { id: "b", isTentative: true } }, true],
  ["no entries", {}, { founding: null, isBlank: true }, true],
  ["entries of an earlier release, in a new cluster", {}, { founding: null }, false],
  ["such entries, in an updated cluster", inherited, { founding: null }, true],
  [
    "such entries, for a member that has had the identity",
    { ...inherited, witnessed: ["pi-2"] },
    { founding: null },
    false,
  ],
] as const)("given a card with %s, then both sides agree on whether it belongs", (_, cluster, card, belongs) => {
  const [one, other] = [stampOf(cluster), stampOf(card)];
  expect([cardRules.isSameCluster(one, other), cardRules.isSameCluster(other, one)]).toEqual([belongs, belongs]);
});

test("given leaders with tentative identities, then the latest one's counts, and none replaces a settled one", () => {
  const { replica, disk } = startBoard("pi-1", boards);
  const follow = (term: number, founding: Stamp["founding"]) => {
    replica.receive(heartbeat(term), stampOf({ founding }));
    disk.settle();
    return [replica.cards?.stamp.founding?.id, replica.founding];
  };
  expect(follow(2, { id: "a", isTentative: true })).toEqual(["a", null]);
  expect(follow(1, { id: "b", isTentative: true })).toEqual(["a", null]);
  expect(follow(3, { id: "c" })).toEqual(["c", "c"]);
  expect(follow(4, { id: "d" })).toEqual(["c", "c"]);
  expect(replica.status.term).toBe(3);
});

test("given a bench whose other boards belong to another cluster, then this one answers no stale read", () => {
  const { replica, replies } = startFollower();
  for (const member of ["pi-2", "pi-3"]) replica.stampReported(member, stampOf({ member, founding: { id: "b" } }));
  const query = { op: "read", key: "x" };
  replica.request({ type: "query", client: "c", request: 1, machine: "kv", query, mode: "stale" }, 0);
  expect(replies).toMatchObject([{ outcome: { kind: "retry", error: expect.stringContaining("another cluster") } }]);
});

test("given a member that starts with less than a restarted board has seen, then it only gets a notice", () => {
  const { replica, sent } = startFollower();
  replica.receive(heartbeat(2), stampOf({ life: 2, started: 8, saved: 20 }));
  expect([sent, replica.status.term]).toEqual([[{ type: "wentBack", from: "pi-1", to: "pi-2", life: 2 }], 1]);
  replica.receive(heartbeat(2), stampOf({ life: 3, started: 9, saved: 9 }));
  expect(replica.status.term).toBe(2);
});

test.each([9, 12])(
  "given a member that restarts with record %i, then its first progress is stored at once, and a copy from before gets a notice",
  (started) => {
    const board = startFollower();
    for (const saved of [started, started + 1]) {
      board.replica.receive(heartbeat(1), stampOf({ life: 2, started, saved }));
      board.disk.settle();
    }
    const { replica, sent } = startBoard("pi-1", boards, board.disk);
    replica.receive(heartbeat(1), stampOf({ life: 3, started, saved: started }));
    expect(sent).toMatchObject([{ type: "wentBack" }]);
  },
);

test("given notices, then only one from its own cluster for this process stops a board, for good", () => {
  const { replica, disk } = startFollower();
  const notice = { type: "wentBack", from: "pi-2", to: "pi-1", life: replica.cards.stamp.life } as const;
  replica.receive({ ...notice, life: notice.life + 1 }, stampOf({}));
  replica.receive(notice, stampOf({ founding: { id: "b" } }));
  expect(replica.status.role).toBe("follower");
  replica.receive(notice, stampOf({}));
  disk.settle();
  expect(startBoard("pi-1", boards, disk).replica.status.role).toBe("stopped");
});

test("given restarts without a change, then a card makes no progress by which it could hide its age", () => {
  const { replica, disk } = startFollower();
  expect(replica.cards?.stamp.started).toBeGreaterThan(0);
  expect(startBoard("pi-1", boards, disk).replica.cards?.stamp.started).toBe(replica.cards?.stamp.started);
});

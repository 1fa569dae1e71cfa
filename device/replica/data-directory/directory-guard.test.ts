import { describe, expect, test } from "vitest";
import type { Stamp } from "../../transport/stamp.ts";
import { formattedDisk, startBoard } from "../board.fixture.ts";
import { defaultReplicaOptions } from "../options.ts";
import { directoryRules } from "./rules.ts";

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

/** pi-1 as a follower of pi-2 in the cluster `a`. It has seen that directory at record 9. */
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
] as const)(
  "given a directory with %s, then both sides agree on whether it belongs",
  (_, cluster, directory, belongs) => {
    const [one, other] = [stampOf(cluster), stampOf(directory)];
    expect([directoryRules.isSameCluster(one, other), directoryRules.isSameCluster(other, one)]).toEqual([
      belongs,
      belongs,
    ]);
  },
);

test("given leaders with tentative identities, then the latest one's counts, and none replaces a settled one", () => {
  const { replica, disk } = startBoard("pi-1", boards);
  const follow = (term: number, founding: Stamp["founding"]) => {
    replica.receive(heartbeat(term), stampOf({ founding }));
    disk.settle();
    return [replica.guard?.stamp.founding?.id, replica.founding];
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

const noticeFor = (replica) => ({ type: "wentBack", from: "pi-2", to: "pi-1", life: replica.guard.stamp.life });

/** Lets a second pass, and answers the board's probe as pi-2. */
function answerProbe({ replica, disk, sent, pass }, outcome) {
  pass(1_000_000);
  replica.wake();
  const { client, request } = sent.findLast(({ type }) => type === "forward").request;
  replica.receive({ type: "forwardReply", from: "pi-2", to: "pi-1", reply: { client, request, outcome } }, stampOf({}));
  disk.settle();
}
const noLeader = { kind: "retry", error: "not the leader", leader: null };
const committed = { kind: "ok", value: 12 };

test("given a notice for another process, or from another cluster, then the board ignores it", () => {
  const { replica } = startFollower();
  replica.receive({ ...noticeFor(replica), life: replica.guard.stamp.life + 1 }, stampOf({}));
  replica.receive(noticeFor(replica), stampOf({ founding: { id: "b" } }));
  expect(replica.waiting).toEqual({});
});

describe.each([
  ["a notice", startFollower, noticeFor],
  ["a leader's claim of lost entries", startFollower, () => ({ ...heartbeat(1), match: 5 })],
  ["a notice to a founder's empty card", () => startBoard("pi-1", boards), noticeFor],
])("given %s", (_, start, claimFor) => {
  test("then the board only probes while the sender is there, and follows again when it is gone", () => {
    const board = start();
    const { replica, sent, pass, disk } = board;
    replica.receive(claimFor(replica), stampOf({}));
    const fromThird = () => replica.receive({ ...heartbeat(2), from: "pi-3" }, stampOf({ member: "pi-3" }));
    for (let second = 0; second < 20; second += 1) answerProbe(board, noLeader);
    fromThird();
    expect([replica.waiting, replica.status.leader]).toEqual([{ doubtedBy: ["pi-2"] }, null]);
    expect(new Set(sent.map(({ type }) => type))).toEqual(new Set(["forward"]));
    pass(4_000_000);
    replica.wake();
    fromThird();
    disk.settle();
    expect([replica.status.leader, startBoard("pi-1", boards, disk).replica.status.role]).toEqual(["pi-3", "follower"]);
  });

  test("then the board stops for good once a majority has committed an entry without it", () => {
    const board = start();
    board.replica.receive(claimFor(board.replica), stampOf({}));
    answerProbe(board, committed);
    expect(board.events.at(-1)).toMatchObject({ type: "stopped", reason: expect.stringContaining("latest disk") });
    expect(startBoard("pi-1", boards, board.disk).replica.status.role).toBe("stopped");
  });
});

test("given a directory that has doubted this one, then its progress does not count against its successor", () => {
  const { replica, disk } = startFollower();
  const spare = stampOf({ life: 2, started: 50, saved: 50 });
  replica.stampReported("pi-2", spare);
  disk.settle();
  replica.receive(noticeFor(replica), spare);
  replica.stampReported("pi-2", spare);
  disk.settle();
  const restarted = startBoard("pi-1", boards, disk);
  restarted.replica.stampReported("pi-2", stampOf({ life: 3, started: 9, saved: 9 }));
  expect(restarted.sent).toEqual([]);
});

test("given a directory that has worked in a majority, then it offers its data only on the word of two boards", () => {
  const { replica, disk, sent, pass } = startFollower();
  const entries = [{ kind: "empty", index: 1, term: 1 }];
  replica.receive({ ...heartbeat(1), type: "append", prevIndex: 0, prevTerm: 0, entries, commit: 1 }, stampOf({}));
  disk.settle();
  const probesAfterNotice = (from: string) => {
    replica.receive({ ...noticeFor(replica), from }, stampOf({ member: from }));
    pass(1_000_000);
    replica.wake();
    return sent.some(({ type }) => type === "forward");
  };
  expect(["pi-3", "pi-2"].map(probesAfterNotice)).toEqual([false, true]);
});

test("given damage and rejoinAfterDamage, then the board erases its log only when a majority works without it", () => {
  const { disk } = startFollower();
  disk.remove("boot", () => undefined);
  disk.settle();
  const board = startBoard("pi-1", boards, disk, { ...defaultReplicaOptions, rejoinAfterDamage: true });
  answerProbe(board, noLeader);
  expect(board.replica.waiting).toEqual({ damage: "boot is damaged at offset 0" });
  expect(directoryRules.isSameCluster(board.replica.guard.stamp, stampOf({ founding: { id: "b" } }))).toBe(false);
  answerProbe(board, committed);
  expect([board.replica.waiting, board.replica.status.member]).toEqual([{}, expect.stringMatching(/^pi-1\./)]);
});

/** Whether the pre-vote of an empty initial member's data directory lets a board become a candidate. */
function countsEmptyDirectory({ replica, pass }) {
  pass(1_000_000);
  replica.wake();
  const reply = { type: "preVoteReply", from: "pi-3", to: "pi-1", term: replica.status.term + 1, granted: true };
  replica.receive(reply, stampOf({ member: "pi-3", founding: null, isBlank: true, isNewFounder: true }));
  return replica.status.role === "candidate";
}

test.each([stampOf({}), stampOf({ founding: null })])(
  "given a running directory with data and the stamp %j, then empty directories bootstrap no cluster until it is gone",
  (stamp) => {
    const board = startBoard("pi-1", boards);
    board.replica.stampReported("pi-2", stamp);
    expect(countsEmptyDirectory(board)).toBe(false);
    board.replica.boardGone("pi-2");
    expect(countsEmptyDirectory(board)).toBe(true);
  },
);

test.each([{ founding: { id: "a", isTentative: true } }, { isBlank: true }])(
  "given a running directory with %j, then it has no data to protect, and empty directories may bootstrap",
  (fields) => {
    const board = startBoard("pi-1", boards);
    board.replica.stampReported("pi-2", stampOf(fields));
    expect(countsEmptyDirectory(board)).toBe(true);
  },
);

describe("given an edited list of boards", () => {
  /** The data directory of a follower in a cluster that an earlier release has bootstrapped. */
  function earlierDirectory() {
    const { replica, disk } = startBoard("pi-1", boards, formattedDisk("pi-1"));
    const entries = [{ kind: "empty", index: 1, term: 1 }];
    for (const message of [{ ...heartbeat(1), type: "append", prevIndex: 0, prevTerm: 0, entries }, heartbeat(1)])
      replica.receive(message, stampOf({ saved: 9 }));
    disk.settle();
    return disk;
  }
  const votersOf = (listed, disk) => startBoard("pi-1", listed, disk).replica.raft.configuration.voters;

  test("then an initial member keeps its voters, even before its first start", () => {
    expect(votersOf(["pi-1"], formattedDisk("pi-1", boards))).toEqual(boards);
  });

  test("then an earlier release's directory keeps those that its first updated leader has logged", () => {
    expect(votersOf(boards, startBoard("pi-1", ["pi-1"], formattedDisk("pi-1")).disk)).toEqual(["pi-1"]);
  });

  test("then before that, such a directory keeps the initial members that it has seen, and counts no vote of a new one", () => {
    expect(votersOf(["pi-1"], earlierDirectory())).toEqual(["pi-1", "pi-2"]);
    expect(countsEmptyDirectory(startBoard("pi-1", boards, earlierDirectory()))).toBe(false);
  });
});

test("given restarts without a change, then a directory makes no progress by which it could hide its age", () => {
  const { replica, disk } = startFollower();
  expect(replica.guard?.stamp.started).toBeGreaterThan(0);
  expect(startBoard("pi-1", boards, disk).replica.guard?.stamp.started).toBe(replica.guard?.stamp.started);
});

test("given a doubted board, then it probes each other board once per election timeout, and only that answer counts", () => {
  const { replica, sent, runFor } = startFollower();
  replica.receive(noticeFor(replica), stampOf({}));
  runFor(1.5 * defaultReplicaOptions.raft.electionTimeoutMinUs);
  expect(sent.map(({ to }) => to)).toEqual(["pi-2", "pi-3", "pi-2", "pi-3"]);
  const { client, request } = sent[0].request;
  for (const other of [{ client: "pi-1.zookeeper" }, { request: request + 1 }]) {
    const reply = { client, request, outcome: committed, ...other };
    replica.receive({ type: "forwardReply", from: "pi-2", to: "pi-1", reply }, stampOf({}));
  }
  expect(replica.status.role).toBe("follower");
});

test("given a doubted board, then it still warns a member whose directory is outdated", () => {
  const { replica, sent } = startFollower();
  replica.receive({ ...noticeFor(replica), from: "pi-3" }, stampOf({ member: "pi-3" }));
  replica.receive(heartbeat(1), stampOf({ life: 2, started: 8 }));
  expect(sent).toMatchObject([{ type: "wentBack", to: "pi-2" }]);
});

test("given a claim, then it outlasts a restart of its sender, but the new process does not prolong it", () => {
  const { replica, runFor } = startFollower();
  replica.receive(noticeFor(replica), stampOf({}));
  runFor(2_000_000);
  replica.stampReported("pi-2", stampOf({ life: 2, started: 9, saved: 9 }));
  expect(replica.whyNotServing).toContain("later state");
  runFor(2_000_000);
  expect(replica.whyNotServing).toBeNull();
});

test.each([
  ["an outdated directory", { life: 2, started: 8 }, ["register"]],
  ["another cluster", { founding: { id: "b" } }, []],
])("given requests from %s, then at most its probes are answered", (_, stamp, expected) => {
  const { replica, sent } = startFollower();
  const query = { client: "pi-2", request: 1, machine: "kv", query: { op: "read", key: "x" }, mode: "stale" };
  const answered = ["register", "query"].filter((type) => {
    replica.receive({ type: "forward", from: "pi-2", to: "pi-1", request: { type, ...query } }, stampOf(stamp));
    return sent.splice(0).some((message) => message.type === "forwardReply");
  });
  expect(answered).toEqual(expected);
});

test.each([
  ["goes offline", (replica) => replica.boardGone("pi-3")],
  ["gets the right disk", (replica) => replica.stampReported("pi-3", stampOf({ member: "pi-3" }))],
])("given a majority of strangers, when one %s, then half of the boards are too few to stop this one", (_, change) => {
  const { replica } = startBoard("pi-1", [...boards, "pi-4"], startFollower().disk);
  for (const member of ["pi-2", "pi-3", "pi-4"])
    replica.stampReported(member, stampOf({ member, founding: { id: "b" } }));
  expect(replica.whyNotServing).not.toBeNull();
  change(replica);
  expect([replica.whyNotServing, [...replica.guard.strangers]]).toEqual([null, ["pi-2", "pi-4"]]);
});

import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { InvariantViolation } from "./invariant.ts";
import { type ReplicationKind, replicationKinds } from "./options.ts";
import type { Raft } from "./raft.ts";
import { onlyA } from "./scripted/absent-boards.fixture.ts";
import { Cluster } from "./scripted/cluster.ts";
import type { ClusterSettings } from "./scripted/cluster-settings.ts";
import { diskOf } from "./scripted/memory-disk.ts";

const three = ["a", "b", "c"];
const initial = simpleConfiguration(three);

/** a leads b and c, and all have applied entry 1. */
function ledByA(replication: ReplicationKind, settings: Partial<ClusterSettings> = {}): Cluster {
  const cluster = new Cluster({ initial, ...settings, options: { ...settings.options, replication } });
  cluster.elect("a");
  return cluster;
}

/** The counts of pending work that are not 0. */
function workOf(raft: Raft): Record<string, number> {
  return Object.fromEntries(Object.entries(raft.pending).filter(([, count]) => count !== 0));
}

describe.each(replicationKinds)("what a core reports to its host, with %s", (replication) => {
  // An entry counts as its data and 32 bytes.
  const entry = { saves: 1, uncommittedEntries: 1, appendsInFlight: 2 };
  test.each<[string, (cluster: Cluster) => unknown, string, Record<string, number>]>([
    ["a write", (cluster) => cluster.propose("a", "x"), "a", { ...entry, uncommittedBytes: 33, bytesInFlight: 66 }],
    ["a read", (cluster) => cluster.read("a", 1), "a", { reads: 1 }],
    ["a forwarded read", (cluster) => cluster.read("b", 1), "b", { reads: 1 }],
    ["a transfer", (cluster) => cluster.transfer("a", "b"), "a", { leadershipTransfers: 1 }],
    [
      "a membership change",
      (cluster) => cluster.changeMembers("a", { voters: ["a", "b"], learners: ["c"] }),
      "a",
      { ...entry, memberChanges: 1, bytesInFlight: 64 },
    ],
  ])("%s is pending until it is complete", (_name, begin, id, work) => {
    const cluster = ledByA(replication, { slowDisks: ["a"] });
    begin(cluster);
    expect(workOf(cluster.raft(id))).toEqual(work);
    cluster.board("a").isSlow = false;
    cluster.saved("a");
    cluster.settle();
    cluster.heartbeat("b");
    cluster.settle();
    expect(workOf(cluster.raft(id))).toEqual({});
  });

  test("only a leader reports on its followers, and only one that pushes has a next index and commit notices", () => {
    const cluster = ledByA(replication);
    const [a, b] = [cluster.raft("a"), cluster.raft("b")];
    cluster.propose("a", "x");
    expect(a.followers()).toMatchObject(["b", "c"].map((member) => ({ member, matchIndex: 1, sending: "replicate" })));
    expect(a.hasCaughtUp("b")).toBe(true);
    expect(a.nextIndexOf("b")).toBe(replication === "push" ? 3 : null);
    expect(a.commitNotice("b") !== null).toBe(replication === "push");
    expect(() => a.expedite("b", 0)).not.toThrow();
    expect(b.followers()).toEqual([]);
    for (const raft of [a, b]) {
      for (const id of ["a", "stranger"]) {
        raft.expedite(id, 0);
        expect([raft.nextIndexOf(id), raft.commitNotice(id), raft.hasCaughtUp(id)]).toEqual([null, null, false]);
      }
    }
  });

  test("a learner has caught up while it lacks only entries that are younger than an election timeout", () => {
    const settings = { initial: simpleConfiguration(["a"], ["b"]), options: { promotionLagEntriesMax: 1 } };
    const cluster = ledByA(replication, settings);
    for (const data of ["acknowledged", "at once"]) {
      cluster.propose("a", data);
      cluster.settle();
    }
    for (const data of ["x", "y"]) cluster.propose("a", data);
    cluster.advance("a", 600);
    expect(cluster.raft("a").hasCaughtUp("b")).toBe(true);
    cluster.advance("a", 1);
    expect(cluster.raft("a").hasCaughtUp("b")).toBe(false);
  });

  test("the committed configuration follows the one in force", () => {
    const cluster = ledByA(replication);
    cluster.changeMembers("a", { voters: ["a", "b"], learners: [] });
    expect(cluster.raft("a").committedConfiguration).toEqual(initial);
    cluster.settle();
    expect(cluster.raft("a").committedConfiguration.voters).toEqual(["a", "b"]);
  });

  test("a read may be answered once its index is applied", () => {
    const cluster = ledByA(replication);
    cluster.propose("a", "x");
    expect([1, 2].map((index) => cluster.raft("a").mayAnswerRead(index))).toEqual([true, false]);
  });

  test("only the leader records the initial members, and only once", () => {
    const cluster = ledByA(replication);
    for (const id of ["b", "a", "a"]) {
      cluster.raft(id).recordMembers();
      cluster.heartbeat("a");
      cluster.settle();
    }
    expect(cluster.member("b")).toMatchObject({ lastIndex: 2, configurationIndex: 2, configuration: initial });
  });

  test("an expired election timer ends at the next tick, also after a large command; a leader has none", () => {
    const cluster = ledByA(replication, { recorded: false });
    cluster.propose("a", "x".repeat(300_000));
    cluster.settle();
    for (const id of ["a", "b"]) cluster.raft(id).expireElectionTimer();
    expect(cluster.raft("a").timeoutAt).toBe(Number.POSITIVE_INFINITY);
    expect(cluster.raft("b").timeoutAt).toBe(cluster.board("b").now);
    for (const id of ["a", "b"]) cluster.advance(id, 0);
    expect(three.map((id) => cluster.raft(id).role)).toEqual(["leader", "preCandidate", "follower"]);
  });

  test("effects that the host still holds do not change with later inputs", () => {
    const cluster = ledByA(replication, { options: { leaseReads: true } });
    const a = cluster.raft("a");
    const inputs = [
      () => a.read(1, true),
      () => a.propose("x"),
      () => a.read(2, true),
      () => a.step({ type: "vote", from: "b", to: "a", term: 2, lastIndex: 9, lastTerm: 1, transfer: true }),
      () => a.step({ type: "timeoutNow", from: "b", to: "a", term: 2 }),
    ];
    const drained = inputs.map((input) => {
      input();
      const effects = a.drain();
      return { effects, copy: structuredClone(effects) };
    });
    for (const { effects, copy } of drained) expect(effects).toEqual(copy);
    expect(a.drain()).toBeNull();
  });
});

describe("the fields of events that reports use", () => {
  test.each<{ reason?: string }>([{}, { reason: "maintenance" }])(
    "given a transfer with %o, then its events carry that, and the cause",
    (why) => {
      const cluster = ledByA("push");
      cluster.raft("a").transfer("b", why.reason);
      cluster.advance("a", 0);
      cluster.settle();
      expect(cluster.board("a").events.filter(({ type }) => type === "transfer")).toStrictEqual([
        { type: "transfer", to: "b", phase: "begun", ...why },
        { type: "transfer", to: "b", phase: "asked" },
      ]);
      expect(cluster.board("b").events).toContainEqual(
        expect.objectContaining({ role: "candidate", cause: "transfer" }),
      );
    },
  );

  test("a leader of a joint configuration reports its votes in each half, and later the loss of its majority", () => {
    const joint = { ...initial, votersOutgoing: ["a", "b"] };
    const cluster = ledByA("push", { initial: joint, boards: ["a", "b"] });
    cluster.advance("a", 600);
    const votes = [
      { granted: 2, voters: 3 },
      { granted: 2, voters: 2 },
    ];
    expect(
      cluster
        .board("a")
        .events.filter(({ type }) => type === "role")
        .slice(-2),
    ).toMatchObject([
      { role: "leader", votes },
      { role: "follower", cause: "noMajority" },
    ]);
  });
});

describe("a host that breaks its contract", () => {
  test.each<[string, (raft: Raft) => unknown]>([
    ["sets the time back", (raft) => raft.setTime(0)],
    ["compacts entries that are not applied", (raft) => raft.compact(3, 0, 0)],
    ["compacts below its last snapshot", (raft) => raft.compact(1, 0, 0)],
  ])("when it %s, then the board stops", (_name, misuse) => {
    const cluster = ledByA("push");
    cluster.propose("a", "applied");
    cluster.settle();
    cluster.compact("a", 2);
    cluster.propose("a", "not applied");
    expect(() => cluster.compact("a", 2)).not.toThrow();
    expect(() => misuse(cluster.raft("a"))).toThrow(InvariantViolation);
  });

  test("when it recovers a term below that of the log, then the board does not start", () => {
    expect(() => onlyA(three, { disks: { a: diskOf([1, 2], 1) } })).toThrow("the saved term covers the log");
  });
});

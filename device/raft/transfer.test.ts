import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { replicationKinds } from "./options.ts";
import { accepted } from "./scripted/absent-boards.fixture.ts";
import { Cluster } from "./scripted/cluster.ts";
import type { ClusterSettings } from "./scripted/cluster-settings.ts";

const three = ["a", "b", "c"];

function electedA(settings: Partial<ClusterSettings>): Cluster {
  const cluster = new Cluster({ initial: simpleConfiguration(three), ...settings });
  cluster.elect("a");
  return cluster;
}

/** Exchanges `times` heartbeats. */
function beat(cluster: Cluster, times: number): void {
  for (let each = 0; each < times; each += 1) {
    cluster.heartbeat("a");
    cluster.settle();
  }
}

function leaders(cluster: Cluster): readonly string[] {
  return [...cluster.boards.values()].filter(({ raft }) => raft.role === "leader").map(({ id }) => id);
}

describe.each(replicationKinds)("leadership transfer with %s", (replication) => {
  const ledByA = (settings: Partial<ClusterSettings> = {}) => electedA({ ...settings, options: { replication } });

  test("given a follower that is up to date, when it is chosen, then it is elected immediately, although the old leader is active", () => {
    const cluster = ledByA();
    expect(cluster.transfer("a", "b")).toBe(null);
    cluster.settle();
    expect(leaders(cluster)).toEqual(["b"]);
    expect(cluster.member("a")).toMatchObject({ leader: "b", term: 2 });
  });

  test("given a board that does not lead, when a transfer is requested, then it refuses", () => {
    const cluster = ledByA();
    expect(cluster.transfer("b", "c")).toBe("this board does not lead");
  });

  test("given a follower that lacks entries, when it is chosen, then it is brought up to date first", () => {
    const cluster = ledByA();
    cluster.isolate("c");
    cluster.propose("a", "x");
    cluster.settle();
    cluster.heal();
    cluster.transfer("a", "c");
    expect(cluster.messages({ type: "timeoutNow" })).toEqual([]);
    beat(cluster, 2);
    expect(leaders(cluster)).toEqual(["c"]);
    expect(cluster.raft("c").lastIndex).toBe(3);
  });

  test("given a follower that needs a snapshot, when it is chosen, then it leads after it has it", () => {
    const cluster = ledByA({ partBytes: 2 });
    cluster.isolate("c");
    for (const data of ["x", "y"]) cluster.propose("a", data);
    cluster.settle();
    cluster.compact("a");
    cluster.heal();
    cluster.transfer("a", "c");
    beat(cluster, 2);
    expect(leaders(cluster)).toEqual(["c"]);
    expect(cluster.board("c").state).toEqual(["x", "y"]);
  });

  test("given the leader itself, a non-member or a learner, when it is chosen, then the leader refuses", () => {
    const cluster = new Cluster({ initial: simpleConfiguration(["a", "b"], ["l"]), boards: ["a", "b", "l"] });
    cluster.elect("a");
    expect(cluster.transfer("a", "a")).toBe("a is already the leader");
    expect(cluster.transfer("a", "x")).toBe("x is not a member of this cluster");
    expect(cluster.transfer("a", "l")).toBe("l has no vote in the configuration in force");
    expect(leaders(cluster)).toEqual(["a"]);
  });

  test("given a target that never answers, when an election timeout has passed, then the leader stays and accepts proposals", () => {
    const cluster = ledByA();
    cluster.isolate("c");
    cluster.transfer("a", "c");
    for (let beat = 0; beat < 12; beat += 1) {
      cluster.heartbeat("a");
      cluster.settle();
    }
    expect(cluster.propose("a", "x").ok).toBe(true);
    expect(leaders(cluster)).toEqual(["a"]);
  });

  test("given a transfer under way, when something is proposed or members are to be changed, then both are refused with the reason", () => {
    const cluster = ledByA();
    cluster.isolate("c");
    cluster.transfer("a", "c");
    const refused = { ok: false, reason: "leadership is moving to c" };
    expect(cluster.propose("a", "x")).toEqual(refused);
    expect(cluster.changeMembers("a", { voters: ["a", "b"], learners: [] })).toEqual(refused);
    expect(cluster.leaveJoint("a")).toEqual(refused);
  });

  test("given a transfer under way, when the leader learns of a later term, then it steps down and the transfer is over", () => {
    const cluster = ledByA();
    cluster.isolate("c");
    cluster.transfer("a", "c");
    cluster.heal();
    cluster.inject({ type: "vote", from: "b", to: "a", term: 2, lastIndex: 1, lastTerm: 1, transfer: true });
    expect(cluster.member("a")).toMatchObject({ role: "follower", term: 2 });
  });

  test.each([
    { about: "removed", target: { voters: ["a", "b"], learners: [] } },
    { about: "demoted", target: { voters: ["a", "b"], learners: ["c"] } },
  ])("given a change by which c is $about, when c is chosen, then the leader refuses", ({ target }) => {
    const cluster = ledByA();
    cluster.changeMembers("a", target);
    expect(cluster.transfer("a", "c")).not.toBe(null);
    cluster.settle();
    expect(leaders(cluster)).toEqual(["a"]);
  });

  test("given a new leader by transfer, when it transfers leadership back, then the first one leads again", () => {
    const cluster = ledByA();
    cluster.transfer("a", "b");
    cluster.settle();
    cluster.heartbeat("b");
    cluster.settle();
    cluster.transfer("b", "a");
    cluster.settle();
    expect(leaders(cluster)).toEqual(["a"]);
    expect(cluster.raft("a").term).toBe(3);
  });

  test("given a transfer to one board, when another is chosen, then the first is abandoned for the second", () => {
    const cluster = ledByA();
    cluster.isolate("c");
    cluster.transfer("a", "c");
    expect(cluster.transfer("a", "b")).toBe(null);
    cluster.settle();
    expect(leaders(cluster)).toEqual(["b"]);
    const phases = cluster
      .board("a")
      .events.flatMap((event) => (event.type === "transfer" ? [`${event.to} ${event.phase}`] : []));
    expect(phases).toEqual(["c begun", "c asked", "c abandoned", "b begun", "b asked"]);
  });

  test("given a transfer to one board, when the same is chosen again, then its deadline does not change", () => {
    const cluster = ledByA();
    cluster.isolate("c");
    cluster.propose("a", "x");
    cluster.settle();
    cluster.transfer("a", "c");
    const abandoned = (): boolean =>
      cluster.board("a").events.some((event) => event.type === "transfer" && event.phase === "abandoned");
    for (let beat = 0; beat < 11; beat += 1) {
      cluster.heartbeat("a");
      cluster.settle();
      cluster.transfer("a", "c");
    }
    expect(abandoned()).toBe(false);
    cluster.heartbeat("a");
    expect(abandoned()).toBe(true);
  });

  test("given a board that is not a voter, when it is asked to campaign, then it does not", () => {
    const cluster = new Cluster({ initial: simpleConfiguration(["a", "b"], ["l"]), boards: ["a", "b", "l"] });
    cluster.elect("a");
    cluster.inject({ type: "timeoutNow", from: "a", to: "l", term: 1 });
    expect(cluster.member("l")).toMatchObject({ role: "follower", term: 1 });
  });

  test("given a request to campaign, when it arrives twice, then only the first one has an effect", () => {
    const cluster = ledByA();
    cluster.inject({ type: "timeoutNow", from: "a", to: "b", term: 1 });
    cluster.inject({ type: "timeoutNow", from: "a", to: "b", term: 1 });
    expect(cluster.member("b")).toMatchObject({ role: "candidate", term: 2 });
  });
});

test("given an acknowledgement that both removes the leader and completes its transfer, when it arrives, then only one board is asked to campaign", () => {
  const cluster = electedA({});
  cluster.changeMembers("a", { voters: ["b", "c"], learners: [] });
  cluster.drop();
  cluster.transfer("a", "c");
  cluster.inject(accepted(cluster, "b", 2));
  cluster.inject(accepted(cluster, "c", 2));
  expect(cluster.raft("a").role).toBe("follower");
  expect(cluster.messages({ type: "timeoutNow" })).toHaveLength(1);
});

describe.each(replicationKinds)("a leader whose disk hangs, with %s", (replication) => {
  const ledByA = (settings: Partial<ClusterSettings> = {}) => electedA({ ...settings, options: { replication } });

  test("given followers that commit without it, when its disk has completed no save for ten election timeouts, then it hands over", () => {
    const cluster = ledByA({ slowDisks: ["a"] });
    cluster.propose("a", "x");
    cluster.settle();
    beat(cluster, 119);
    expect(leaders(cluster)).toEqual(["a"]);
    beat(cluster, 1);
    expect(leaders(cluster)).toEqual(["b"]);
    expect(cluster.board("b").state).toEqual(["x"]);
  });

  test("given a slow disk whose saves queue up but complete, when time passes, then it stays leader", () => {
    const cluster = ledByA({ slowDisks: ["a"] });
    for (let each = 0; each < 40; each += 1) cluster.propose("a", "x");
    cluster.settle();
    for (let each = 0; each < 30; each += 1) {
      beat(cluster, 10);
      cluster.saved("a");
    }
    expect(leaders(cluster)).toEqual(["a"]);
  });

  test("given followers whose disks hang too, when time passes, then it stays leader", () => {
    const cluster = ledByA({ slowDisks: three });
    cluster.propose("a", "x");
    cluster.settle();
    beat(cluster, 30);
    expect(leaders(cluster)).toEqual(["a"]);
    expect(cluster.propose("a", "y").ok).toBe(true);
  });

  test("given a transfer that fails, when its disk still hangs, then it accepts proposals for a while before it tries again", () => {
    const cluster = ledByA({ slowDisks: ["a"] });
    cluster.propose("a", "x");
    cluster.settle();
    for (let each = 0; each < 30; each += 1) {
      cluster.heartbeat("a");
      cluster.drop({ type: "timeoutNow" });
      cluster.settle();
    }
    expect(leaders(cluster)).toEqual(["a"]);
    expect(cluster.propose("a", "y").ok).toBe(true);
  });
});

import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { onlyA } from "./scripted/absent-boards.fixture.ts";
import { Cluster } from "./scripted/cluster.ts";
import type { Message } from "./types.ts";

const three = ["a", "b", "c"];
const initial = simpleConfiguration(three);

describe("lost requests", () => {
  test("given a candidate, when some voters do not answer, then only they are asked again, once per heartbeat interval", () => {
    const cluster = onlyA(["a", "b", "c", "d", "e"]);
    cluster.timeout("a");
    cluster.drop();
    cluster.inject({ type: "preVoteReply", from: "b", to: "a", term: 1, granted: true });
    cluster.advance("a", 49);
    expect(cluster.messages()).toEqual([]);
    cluster.advance("a", 1);
    expect(cluster.messages({ type: "preVote" }).map(({ to }) => to)).toEqual(["c", "d", "e"]);
    cluster.drop();
    cluster.inject({ type: "preVoteReply", from: "c", to: "a", term: 1, granted: true });
    cluster.drop();
    cluster.inject({ type: "voteReply", from: "d", to: "a", term: 1, granted: false });
    cluster.advance("a", 50);
    expect(cluster.messages({ type: "vote" }).map(({ to, term }) => [to, term])).toEqual([
      ["b", 1],
      ["c", 1],
      ["e", 1],
    ]);
  });

  test("given two boards of three, when their first messages of each type are lost, then one is elected in the first term", () => {
    const cluster = new Cluster({ initial, boards: ["a", "b"] });
    cluster.timeout("a");
    for (const type of ["preVote", "preVoteReply", "vote", "voteReply"] as const) {
      for (let hop = 0; hop < 3 && cluster.messages({ type }).length === 0; hop += 1) cluster.deliver();
      expect(cluster.messages({ type })).not.toHaveLength(0);
      cluster.drop();
      cluster.advance("a", 50);
    }
    cluster.settle();
    expect(cluster.member("a")).toMatchObject({ role: "leader", term: 1 });
  });

  test("given a board that receives no answers, when it repeats its requests, then another board can still campaign", () => {
    const cluster = new Cluster({ initial });
    cluster.timeout("a");
    for (let beat = 0; beat < 20 && cluster.raft("b").role === "follower"; beat += 1) {
      cluster.deliver({ from: "a", to: "b" });
      cluster.drop();
      cluster.advance("a", 50);
      cluster.advance("b", 50);
    }
    expect(cluster.raft("b").role).toBe("preCandidate");
  });
});

describe("a disk that hangs", () => {
  const entry: Message = {
    type: "append",
    from: "b",
    to: "a",
    term: 1,
    prevIndex: 0,
    prevTerm: 0,
    entries: [{ kind: "empty", index: 1, term: 1 }],
    commit: 0,
  };

  test("given a follower with saves under way, when its timer runs out, then it asks only when they are durable", () => {
    const cluster = onlyA(three, { slowDisks: ["a"] });
    cluster.inject(entry);
    for (let each = 0; each < 3; each += 1) cluster.timeout("a");
    expect(cluster.messages()).toEqual([]);
    expect([cluster.raft("a").role, cluster.raft("a").term]).toEqual(["follower", 1]);
    cluster.saved("a");
    expect(cluster.messages({ type: "preVote" }).map(({ term }) => term)).toEqual([2, 2]);
  });

  test("given a candidate whose own vote is not durable, when its timer runs out, then it stays in its term and sends nothing", () => {
    const cluster = onlyA(three, { slowDisks: ["a"] });
    cluster.timeout("a");
    cluster.inject({ type: "preVoteReply", from: "b", to: "a", term: 1, granted: true });
    cluster.drop();
    for (let each = 0; each < 3; each += 1) cluster.timeout("a");
    expect([cluster.raft("a").term, cluster.messages()]).toEqual([1, []]);
    cluster.saved("a");
    expect(cluster.messages({ type: "vote" }).map(({ to }) => to)).toEqual(["b", "c"]);
    expect(cluster.raft("a").nextDeadline() - cluster.board("a").now).toBe(50_000);
  });

  test("given a board with saves under way, when others ask repeatedly, then each gets one answer, once they are durable", () => {
    const cluster = onlyA(three, { slowDisks: ["a"] });
    cluster.inject(entry);
    cluster.advance("a", 300);
    const preVote = { type: "preVote", to: "a", term: 2, lastIndex: 1, lastTerm: 1, transfer: false } as const;
    for (const from of ["c", "c", "b", "c"]) cluster.inject({ ...preVote, from });
    expect(cluster.messages()).toEqual([]);
    cluster.saved("a");
    expect(cluster.messages({ type: "preVoteReply" }).map(({ to }) => to)).toEqual(["c", "b"]);
    cluster.drop();
    const vote = { ...preVote, type: "vote", from: "c" } as const;
    for (let each = 0; each < 3; each += 1) cluster.inject(vote);
    cluster.saved("a");
    expect(cluster.messages({ type: "voteReply" })).toMatchObject([{ to: "c", granted: true }]);
    cluster.inject(vote);
    expect(cluster.messages({ type: "voteReply" })).toHaveLength(2);
  });
});

describe("late votes of a term that the board has already won", () => {
  const vote = (from: string): Message => ({ type: "voteReply", from, to: "a", term: 1, granted: true });

  test.each([
    ["restarted", (cluster: Cluster) => cluster.restart("a")],
    ["stepped down", (cluster: Cluster) => cluster.advance("a", 600)],
  ])("given a leader that %s and asks for pre-votes, when they arrive, then it does not lead again", (_how, depose) => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    depose(cluster);
    cluster.timeout("a");
    cluster.inject(vote("b"));
    cluster.inject(vote("c"));
    expect(cluster.member("a")).toMatchObject({ role: "preCandidate", term: 1 });
  });
});

import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "../configuration.ts";
import type { Cluster } from "../scripted/cluster.ts";
import type { MessageFilter } from "../scripted/message-filter.ts";
import { parkedAtA, pulling, theOne } from "./cluster.fixture.ts";

/** Ticks a board only at its deadlines, as a host does. Returns the matching messages that it sends, and when. */
function sentWithin(cluster: Cluster, id: string, milliseconds: number, filter: MessageFilter): readonly string[] {
  const board = cluster.board(id);
  const start = board.now;
  const sent: string[] = [];
  for (let wakes = 0; wakes < 20 && board.raft.nextDeadline() <= start + milliseconds * 1000; wakes += 1) {
    cluster.advance(id, (board.raft.nextDeadline() - board.now) / 1000);
    sent.push(...cluster.messages(filter).map(({ to }) => `${to} at ${(board.now - start) / 1000}`));
    cluster.drop();
  }
  return sent;
}

describe("a board without answers", () => {
  test("given no leader, then it asks the other voters of both halves in turn, but no learner", () => {
    const initial = { ...simpleConfiguration(["a", "b", "c"], ["l"]), votersOutgoing: ["a", "c", "d"] };
    const asked = sentWithin(pulling({ initial }), "b", 250, { type: "fetch" });
    expect(asked).toEqual(["a at 0", "c at 75", "d at 150", "a at 225"]);
  });

  test("given a leader, then it repeats its fetch there, one and a half heartbeat intervals after the last one", () => {
    const cluster = parkedAtA();
    cluster.advance("b", 30);
    cluster.propose("a", "x");
    cluster.deliver();
    cluster.drop();
    expect(sentWithin(cluster, "b", 250, { type: "fetch" })).toEqual(["a at 75", "a at 150", "a at 225"]);
  });

  test("given a candidate, then it waits for its election and does not fetch", () => {
    const cluster = parkedAtA();
    cluster.inject({ type: "timeoutNow", from: "a", to: "b", term: 1 });
    expect(sentWithin(cluster, "b", 250, { type: "fetch" })).toEqual([]);
  });
});

describe("redirects", () => {
  const redirect = { type: "redirect", from: "a", to: "b", term: 0 } as const;

  test("given a named leader that does not answer, then the board asks it at once, and then the voters again", () => {
    const cluster = pulling();
    cluster.advance("b", 0);
    cluster.drop();
    cluster.inject({ ...redirect, leader: "z" });
    expect(theOne(cluster, {})).toMatchObject({ type: "fetch", to: "z" });
    cluster.drop();
    expect(sentWithin(cluster, "b", 150, { type: "fetch" })).toEqual(["c at 75", "a at 150"]);
  });

  test.each([null, "b"])("given a redirect that names %s, then b sends no fetch for it", (leader) => {
    const cluster = pulling();
    cluster.advance("b", 0);
    cluster.drop();
    cluster.inject({ ...redirect, leader });
    expect(cluster.messages()).toEqual([]);
  });

  test.each([0, 1])("given a board with a leader, when a redirect of term %i arrives, then it ignores it", (term) => {
    const cluster = parkedAtA();
    cluster.inject({ ...redirect, from: "c", term, leader: "c" });
    expect([cluster.raft("b").leader, cluster.messages()]).toEqual(["a", []]);
  });

  test("given boards that know no leader, when they ask each other, then none answers", () => {
    const cluster = pulling();
    cluster.advance("b", 0);
    cluster.deliver();
    expect(cluster.messages({ type: "redirect" })).toEqual([]);
  });
});

describe("announcements", () => {
  test("given followers that stop fetching, then the leader announces itself in each round after the fetch timeout", () => {
    const announced = sentWithin(parkedAtA(), "a", 200, { type: "announce", to: "b" });
    expect(announced).toEqual(["b at 100", "b at 150", "b at 200"]);
  });

  test("given a silent follower, when reads begin many rounds, then it gets one announcement per heartbeat interval", () => {
    const cluster = pulling();
    cluster.isolate("c");
    cluster.elect("a");
    cluster.heal();
    for (let read = 1; read <= 10; read += 1) {
      cluster.advance("a", 10);
      cluster.read("a", read);
      cluster.settleAmong(["a", "b"]);
    }
    expect(cluster.board("a").reads).toHaveLength(10);
    expect(cluster.messages({ to: "c" })).toMatchObject([{ type: "announce" }, { type: "announce" }]);
  });

  test("when an old announcement arrives, then the follower does not fetch again", () => {
    const cluster = parkedAtA();
    cluster.inject({ type: "announce", from: "a", to: "b", term: 1, round: 1 });
    expect(cluster.messages()).toEqual([]);
  });

  test("given a new leader, then a follower returns its round, not the higher one of the last term", () => {
    const cluster = parkedAtA();
    cluster.inject({ type: "announce", from: "c", to: "b", term: 2, round: 1 });
    expect(cluster.messages().at(-1)).toMatchObject({ type: "fetch", to: "c", term: 2, round: 1 });
  });

  test("given a leader without other members, then it needs no tick", () => {
    const cluster = parkedAtA({ initial: simpleConfiguration(["a"]) });
    expect(cluster.raft("a").nextDeadline()).toBe(Number.POSITIVE_INFINITY);
  });
});

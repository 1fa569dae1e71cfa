import { expect, test } from "vitest";
import type { Cluster } from "../scripted/cluster.ts";
import type { ClusterSettings } from "../scripted/cluster-settings.ts";
import { parkedAtA, pass, theOne } from "./cluster.fixture.ts";

/** c needs a's snapshot as of 3, which has four parts. Its fetch for the first one is queued. */
function cNeedsSnapshot(settings: Partial<ClusterSettings> = {}): Cluster {
  const cluster = parkedAtA({ partBytes: 2, ...settings });
  cluster.isolate("c");
  for (const data of ["one", "two"]) cluster.propose("a", data);
  cluster.settle();
  cluster.compact("a");
  cluster.heal();
  cluster.advance("c", 75);
  return cluster;
}

/** Delivers c's fetches and the answers. Returns the parts among them, as `index/part`. */
function fetchParts(cluster: Cluster): readonly string[] {
  cluster.deliver({ from: "c" });
  const answers = cluster.messages({ to: "c" });
  cluster.deliver({ to: "c" });
  return answers.flatMap((answer) => (answer.type === "snapshot" ? [`${answer.snapshotIndex}/${answer.part}`] : []));
}

/** a and b commit a write, and time passes on a. c's messages stay queued. */
function continueWithoutC(cluster: Cluster, milliseconds: number): void {
  cluster.propose("a", "more");
  for (let left = milliseconds; left > 0; left -= 200) {
    cluster.advance("a", Math.min(left, 200));
    cluster.settleAmong(["a", "b"]);
  }
  cluster.drop({ to: "c" });
}

test.each([
  { silentMs: 5_999, isKept: true, next: "3/2" },
  { silentMs: 6_000, isKept: false, next: "4/0" },
])("given a transfer without progress for $silentMs ms, then the next part is $next", ({ silentMs, isKept, next }) => {
  const cluster = cNeedsSnapshot();
  fetchParts(cluster);
  fetchParts(cluster);
  continueWithoutC(cluster, silentMs);
  expect(cluster.raft("a").isSendingSnapshot("c", 3)).toBe(isKept);
  expect(fetchParts(cluster)).toEqual([next]);
  pass(cluster, 100);
  expect(cluster.board("c").state).toEqual(["one", "two", "more"]);
});

test("given a slow transfer, when the leader writes and compacts meanwhile, then each part is sent once, and entries follow", () => {
  const cluster = cNeedsSnapshot({ options: { appendEntriesMax: 1 } });
  const parts: string[] = [];
  for (let step = 0; step < 7; step += 1) {
    parts.push(...fetchParts(cluster));
    continueWithoutC(cluster, 2_900);
    cluster.compact("a");
  }
  expect(parts).toEqual(["3/0", "3/1", "3/2", "3/3"]);
  pass(cluster, 200);
  expect(cluster.board("c").state).toEqual(cluster.board("a").state);
  expect(cluster.raft("c").snapshotIndex).toBe(3);
});

test("given a part on its way, when the fetch is repeated, then the part is sent again only for a later round", () => {
  const cluster = cNeedsSnapshot();
  fetchParts(cluster);
  cluster.deliver();
  cluster.drop({ type: "snapshot" });
  cluster.advance("c", 75);
  expect(fetchParts(cluster)).toEqual([]);
  cluster.heartbeat("a");
  expect(fetchParts(cluster)).toEqual([]);
  expect(fetchParts(cluster)).toEqual(["3/1"]);
});

test("given a late fetch for an earlier part, then the transfer neither restarts nor goes back", () => {
  const cluster = cNeedsSnapshot();
  fetchParts(cluster);
  const late = theOne(cluster, { from: "c" });
  fetchParts(cluster);
  fetchParts(cluster);
  cluster.inject(late);
  expect(fetchParts(cluster)).toEqual(["3/3"]);
});

test("given a slow disk, then the follower gets the next part only when the last one is durable", () => {
  const cluster = cNeedsSnapshot({ slowDisks: ["c"] });
  pass(cluster, 500);
  expect(cluster.transcript.match(/sends #\d+ a→c snapshot /g)).toHaveLength(1);
  expect(cluster.member("c")).toMatchObject({ leader: "a" });
  cluster.saved("c");
  expect(fetchParts(cluster)).toEqual(["3/1"]);
});

test("given parts from one leader, when another is elected, then its snapshot of the same index starts at the first part", () => {
  const cluster = cNeedsSnapshot();
  cluster.compact("b");
  fetchParts(cluster);
  cluster.drop();
  cluster.transfer("a", "b");
  cluster.settleAmong(["a", "b"]);
  cluster.deliver({ type: "announce" });
  expect(cluster.messages({ from: "c" }).at(-1)).toMatchObject({ term: 2, snapshotIndex: 0, heldParts: 0 });
  cluster.settle();
  expect(cluster.board("c").state).toEqual(["one", "two"]);
});

test("both boards report a transfer while it lasts, and its end once", () => {
  const cluster = cNeedsSnapshot();
  const [a, c] = [cluster.raft("a"), cluster.raft("c")];
  fetchParts(cluster);
  expect([a.isSendingSnapshot("c", 3), c.isReceivingSnapshot]).toEqual([true, true]);
  expect([a.isSendingSnapshot("c", 2), a.isSendingSnapshot("b", 3), c.isSendingSnapshot("a", 3)]).not.toContain(true);
  for (const raft of [a, c]) expect(raft.pending).toMatchObject({ snapshotTransfers: 1, appendsInFlight: 0 });
  pass(cluster, 100);
  expect([a.isSendingSnapshot("c", 3), c.isReceivingSnapshot]).toEqual([false, false]);
  const sent = cluster.board("a").events.filter(({ type }) => type === "snapshotSent");
  expect(sent).toEqual([{ type: "snapshotSent", to: "c", index: 3 }]);
});

test("given a transfer, when late entries bring the follower far enough, then it ends and is not reported as sent", () => {
  const cluster = parkedAtA({ partBytes: 2 });
  cluster.propose("a", "one");
  const late = theOne(cluster, { to: "c" });
  cluster.drop({ to: "c" });
  cluster.propose("a", "two");
  cluster.settle();
  cluster.compact("a", 1);
  cluster.advance("c", 75);
  expect(fetchParts(cluster)).toEqual(["3/0"]);
  cluster.drop();
  cluster.inject(late);
  cluster.settle();
  expect(cluster.member("c")).toMatchObject({ appliedIndex: 3, snapshotIndex: 0 });
  for (const id of ["a", "c"]) expect(cluster.raft(id).pending).toMatchObject({ snapshotTransfers: 0 });
  expect(cluster.board("a").events.map(({ type }) => type)).not.toContain("snapshotSent");
});

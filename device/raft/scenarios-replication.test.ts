import { expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { Cluster } from "./scripted/cluster.ts";
import type { Append, Entry, HardState, MemberId } from "./types.ts";

const three = simpleConfiguration(["a", "b", "c"]);

function keepTranscript(cluster: Cluster, name: string): Promise<void> {
  return expect(cluster.transcript).toMatchFileSnapshot(`./transcripts/${name}.txt`);
}

/** Creates a disk with saved term 7 and one entry for each of `terms`. */
function diskWith(terms: readonly number[]): {
  hardState: HardState;
  log: { snapshot: null; entries: readonly Entry[] };
} {
  const entries = terms.map((term, place): Entry => {
    return { kind: "command", index: place + 1, term, data: `${place + 1}of${term}` };
  });
  return { hardState: { term: 7, votedFor: null }, log: { snapshot: null, entries } };
}

test("given slow disks, when entries are proposed, then nothing is acknowledged or counted before it is durable", async () => {
  const cluster = new Cluster({ initial: three, slowDisks: ["a", "b", "c"] });
  cluster.explain(
    "The leader sends an entry before its own save completes (§10.2.1). A follower sends its acknowledgement only once the entry is on its disk, and the leader counts itself only once the entry is on its own.",
  );
  cluster.elect("a");
  cluster.propose("a", "x=1");
  cluster.deliver();
  expect(cluster.messages({ to: "a" })).toEqual([]);
  cluster.explain(
    "One follower's save completes. The leader's does not yet, so one board of three has the entry: no quorum.",
  );
  cluster.saved("b");
  cluster.deliver();
  expect(cluster.raft("a").commitIndex).toBe(1);
  cluster.explain("With the leader's own save, two of three have it.");
  cluster.saved("a");
  expect(cluster.raft("a").commitIndex).toBe(2);

  cluster.explain(
    "Two followers are a quorum without the leader. The leader then applies an entry that is not on its own disk yet.",
  );
  cluster.propose("a", "x=2");
  cluster.deliver();
  cluster.saved("b");
  cluster.saved("c");
  cluster.saved("c");
  cluster.deliver();
  expect(cluster.raft("a").commitIndex).toBe(3);
  expect(cluster.raft("a").durableIndex).toBe(2);

  cluster.explain("A board that loses power loses its pending saves. It had not acknowledged them.");
  cluster.propose("a", "x=3");
  cluster.deliver();
  cluster.crash("b");
  cluster.restart("b");
  expect(cluster.raft("b").lastIndex).toBe(3);
  await keepTranscript(cluster, "async-storage-writes");
});

test("given a pending save whose entry was removed and written again, when it completes, then the entry does not count as durable", async () => {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b", "c", "d", "e", "f", "g"]), slowDisks: ["a"] });
  cluster.explain(
    "The ABA race of asynchronous storage. Board a receives entry 2 of term 1 from b and starts to save it. The leader of term 2, c, overwrites it. The leader of term 3, d, also has the entry from b and sends it again. When the first save completes, entry 2 of term 1 is in a's log, but does not count as durable: the second save will still overwrite it on disk, and the third will write it again (§3.8).",
  );
  cluster.elect("b");
  cluster.propose("b", "A");
  cluster.deliver({ to: "a" });
  cluster.deliver({ to: "d" });
  cluster.drop();
  cluster.explain("c is elected by e, f and g, which do not have the entry. a receives c's empty entry in its place.");
  cluster.withoutTranscript(() => {
    cluster.crash("b");
    for (const id of ["e", "f", "g"]) cluster.advance(id, 300);
    cluster.timeout("c");
    cluster.drop({ to: "a" });
    cluster.drop({ to: "d" });
    for (let round = 0; round < 4; round += 1) {
      cluster.deliver({ to: "e" });
      cluster.deliver({ to: "f" });
      cluster.deliver({ to: "g" });
      if (cluster.raft("c").role !== "leader") cluster.deliver({ to: "c" });
      if (cluster.raft("c").role === "leader") break;
    }
  });
  expect(cluster.raft("c").role).toBe("leader");
  cluster.deliver({ from: "c", to: "a", type: "append" });
  cluster.drop();
  expect(cluster.raft("a").termAt(2)).toBe(2);

  cluster.explain(
    "c crashes before any other board has its entry. d is elected in term 3 and overwrites it with b's entry.",
  );
  const proposal: Entry = { kind: "command", index: 2, term: 1, data: "A" };
  const newLeader: Append = {
    type: "append",
    from: "d",
    to: "a",
    term: 3,
    prevIndex: 1,
    prevTerm: 1,
    entries: [proposal, { kind: "empty", index: 3, term: 3 }],
    commit: 1,
  };
  cluster.inject(newLeader);
  expect(cluster.raft("a").termAt(2)).toBe(1);
  const acceptedByD = (): unknown[] => cluster.messages({ to: "d", type: "appendAccepted" }).map((message) => message);

  cluster.explain(
    "The first save completes. It makes nothing durable from 2 on. a sends the acknowledgement that waited for it to b, whose term is over. It must not acknowledge d's entries yet.",
  );
  cluster.saved("a");
  expect(cluster.raft("a").durableIndex).toBe(1);
  expect(acceptedByD()).toEqual([]);
  cluster.explain(
    "The second save does not change that. a acknowledges d's entries only when the third one completes.",
  );
  cluster.saved("a");
  expect(cluster.raft("a").durableIndex).toBe(1);
  expect(acceptedByD()).toEqual([]);
  cluster.saved("a");
  expect(cluster.raft("a").durableIndex).toBe(3);
  expect(acceptedByD()).toHaveLength(1);
  await keepTranscript(cluster, "async-storage-writes-append-aba-race");
});

test("given a lost acknowledgement, when the follower answers a heartbeat, then the leader probes and then replicates again", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "An acknowledgement from b is lost. b answers the next heartbeats, but its acknowledgement is overdue, so the leader probes. The reply contains b's match index, and the leader replicates again (§3.5). This must also work if b lacks no entry.",
  );
  cluster.elect("a");
  cluster.propose("a", "x=1");
  cluster.deliver({ to: "b" });
  cluster.explain("The entry arrives, but its acknowledgement is lost.");
  cluster.drop({ from: "b" });
  cluster.settle({ to: "c" });
  cluster.settle({ to: "a" });
  cluster.heartbeat("a");
  cluster.heartbeat("a");
  cluster.deliver();
  cluster.deliver({ from: "b" });
  expect(cluster.raft("a").followers()[0]).toMatchObject({ member: "b", sending: "probe" });
  cluster.status();
  cluster.explain("The probe contains all unacknowledged entries. b already has them and acknowledges them.");
  cluster.settle();
  expect(cluster.raft("a").followers()[0]).toMatchObject({ member: "b", sending: "replicate", matchIndex: 2 });
  cluster.status();
  await keepTranscript(cluster, "heartbeat-resp-recovers-from-probing");
});

test("given lost acknowledgements, when a heartbeat carries the commit index, then the follower commits only up to its match index", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "b has two entries, but its acknowledgements were lost. a and c have committed them. The next heartbeat carries the commit index and b's match index. b commits only up to its match index, because it might have conflicting entries after it (§3.5). It commits the rest one round trip later.",
  );
  cluster.elect("a");
  cluster.propose("a", "x=1");
  cluster.propose("a", "x=2");
  cluster.deliver();
  cluster.drop({ from: "b" });
  cluster.settle();
  expect(cluster.raft("a").commitIndex).toBe(3);
  expect(cluster.member("b")).toMatchObject({ commitIndex: 1, lastIndex: 3 });

  cluster.heartbeat("a");
  expect(cluster.messages({ to: "b", type: "heartbeat" })).toMatchObject([{ commit: 3, match: 1 }]);
  expect(cluster.messages({ to: "c", type: "heartbeat" })).toMatchObject([{ commit: 3, match: 3 }]);
  cluster.settle();
  expect(cluster.raft("b").commitIndex).toBe(3);
  await keepTranscript(cluster, "lagging-commit");
});

test("given logs that differ in every way, when a leader is elected, then each follower's log becomes equal to the leader's", async () => {
  const cluster = new Cluster({
    initial: simpleConfiguration(["a", "b", "c", "d", "e", "f", "g"]),
    disks: {
      a: diskWith([1, 1, 1, 4, 4, 5, 5, 6, 6, 6]),
      b: diskWith([1, 1, 1, 4, 4, 5, 5, 6, 6]),
      c: diskWith([1, 1, 1, 4]),
      d: diskWith([1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]),
      e: diskWith([1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]),
      f: diskWith([1, 1, 1, 4, 4, 4, 4]),
      g: diskWith([1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]),
    },
  });
  cluster.explain(
    "Seven logs as in the paper's Figure 7 (Figure 3.6 of the dissertation): followers lack entries (b, c), have extra ones (d, e), or both (f, g). The leader a finds the last common entry with each by probing, skips whole terms (§3.5, end), overwrites conflicting entries, and then replicates.",
  );
  cluster.withoutTranscript(() => {
    // a gets the votes of b, c, f and g, whose logs are not more up to date than its own.
    cluster.timeout("a");
    for (let round = 0; round < 3; round += 1) cluster.deliver();
    cluster.drop({ type: "voteReply", from: "d" });
    cluster.drop({ type: "voteReply", from: "e" });
    cluster.settle({ type: "voteReply" });
  });
  expect(cluster.raft("a").role).toBe("leader");
  expect(cluster.raft("a").term).toBe(8);
  cluster.status();
  cluster.settle();
  cluster.heartbeat("a");
  cluster.settle();
  cluster.status();
  const ends = [...cluster.boards.values()].map(({ raft }) => [raft.lastIndex, raft.lastTerm, raft.commitIndex]);
  expect(new Set(ends.map(String))).toEqual(new Set(["11,8,11"]));
  await keepTranscript(cluster, "probe-and-replicate");
});

test("given a follower that does not answer, when more is proposed, then the leader stops at the limit of appends in flight", async () => {
  const cluster = new Cluster({ initial: three, options: { inFlightAppendsMax: 3 } });
  cluster.explain(
    "At most three appends to a follower may be unacknowledged. All three to c are lost, so the leader stops sending entries to c and continues with b. When c answers a heartbeat, the leader sends the lost entries again in one append.",
  );
  cluster.elect("a");
  for (const command of ["x=1", "x=2", "x=3", "x=4"]) cluster.propose("a", command);
  expect(sentTo(cluster, "c")).toHaveLength(3);
  cluster.drop({ to: "c" });
  cluster.settle();
  for (const command of ["x=5", "x=6"]) cluster.propose("a", command);
  cluster.settle();
  expect(cluster.raft("a").commitIndex).toBe(7);
  expect(cluster.raft("c").lastIndex).toBe(1);
  cluster.status();

  cluster.heartbeat("a");
  cluster.settle();
  expect(cluster.raft("c").lastIndex).toBe(7);
  cluster.status();
  await keepTranscript(cluster, "replicate-pause");
});

function sentTo(cluster: Cluster, to: MemberId): readonly unknown[] {
  return cluster.messages({ to, type: "append" });
}

import { expect, test } from "vitest";
import { diskOf } from "../scripted/memory-disk.ts";
import { parkedAtA, pulling } from "./cluster.fixture.ts";

test("a write is fetched, flushed, acknowledged by the next fetch, and committed", async () => {
  const cluster = pulling({ slowDisks: ["b"] });
  cluster.elect("a");
  cluster.isolate("c");
  cluster.explain("The leader has parked b's fetch, and answers it as soon as there is an entry.");
  cluster.propose("a", "x");
  cluster.settle();
  cluster.explain("The next fetch acknowledges the entry, so it waits for the disk.");
  cluster.saved("b");
  cluster.explain("That fetch commits the entry. The leader answers it at once, with the new commit index.");
  cluster.settle();
  cluster.explain("Without news, a fetch is answered after a heartbeat interval.");
  cluster.heartbeat("a");
  cluster.settle();
  expect(cluster.board("b").state).toEqual(["x"]);
  await expect(cluster.transcript).toMatchFileSnapshot("../transcripts/pull-write.txt");
});

test("a follower with a diverging log goes back term by term", async () => {
  const disks = { a: diskOf([1, 1, 3, 3, 5]), b: diskOf([1, 1, 3, 3, 5]), c: diskOf([1, 2, 2, 2, 4, 4, 4], 5) };
  const cluster = pulling({ disks });
  cluster.withoutTranscript(() => cluster.isolate("c"));
  cluster.elect("a");
  cluster.heal();
  cluster.explain("c does not fetch, so the leader announces itself. c's log ends in a term that the leader's lacks.");
  cluster.heartbeat("a");
  cluster.drop({ to: "b" });
  cluster.settle();
  cluster.status();
  expect(cluster.board("c").state).toEqual(cluster.board("a").state);
  await expect(cluster.transcript).toMatchFileSnapshot("../transcripts/pull-diverging-log.txt");
});

test("a follower that needs compacted entries fetches a snapshot part by part", async () => {
  const cluster = parkedAtA({ partBytes: 4 });
  cluster.withoutTranscript(() => {
    cluster.isolate("c");
    for (const data of ["one", "two", "six"]) cluster.propose("a", data);
    cluster.settle();
    cluster.heal();
  });
  cluster.compact("a");
  cluster.explain("c repeats its fetch. Each fetch after that requests the next part.");
  cluster.advance("c", 75);
  cluster.settle();
  cluster.status();
  expect(cluster.board("c").state).toEqual(["one", "two", "six"]);
  await expect(cluster.transcript).toMatchFileSnapshot("../transcripts/pull-snapshot.txt");
});

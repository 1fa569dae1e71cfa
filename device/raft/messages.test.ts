import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { acknowledgementOf, confirmedRoundOf, entriesOf, replicationOf, startedRoundOf } from "./messages.ts";
import { type ReplicationKind, replicationKinds } from "./options.ts";
import { Cluster } from "./scripted/cluster.ts";
import { diskOf } from "./scripted/memory-disk.ts";
import type { Message } from "./types.ts";

const initial = simpleConfiguration(["a", "b", "c"]);

/** Elects a, while c has a diverging log and b a slow disk. Then runs `action`, and returns all messages. */
function record(replication: ReplicationKind, action: (cluster: Cluster) => void): readonly Message[] {
  const messages: Message[] = [];
  const disks = { a: diskOf([1, 3]), b: diskOf([1, 3]), c: diskOf([1, 2]) };
  const onMessage = (message: Message): number => messages.push(message);
  const cluster = new Cluster({ initial, disks, slowDisks: ["b"], options: { replication }, onMessage });
  cluster.elect("a");
  action(cluster);
  cluster.settle();
  return messages;
}

describe.each(replicationKinds)("the messages of %s", (replication) => {
  test("they carry a write to a follower, which acknowledges it only when it is durable", () => {
    for (const isDurable of [false, true]) {
      const messages = record(replication, (cluster) => {
        cluster.propose("a", "x");
        cluster.heartbeat("a");
        cluster.settle();
        if (isDurable) cluster.saved("b");
      });
      const carried = messages.filter(({ to }) => to === "b").flatMap((message) => entriesOf(message) ?? []);
      expect(new Set(carried.map(({ entries }) => entries[0]?.index))).toEqual(new Set([3, 4]));
      const claims = messages.filter(({ from }) => from === "b").flatMap((message) => acknowledgementOf(message) ?? []);
      expect(claims.at(-1)).toEqual({ index: isDurable ? 4 : 3, ifTerm: replication === "pull" ? 4 : null });
    }
  });

  test("only the leader starts rounds, and the followers confirm each of them", () => {
    const messages = record(replication, (cluster) => cluster.read("a", 1));
    const rounds = (id: string, roundOf: (message: Message) => number): ReadonlySet<number> =>
      new Set(messages.filter(({ from }) => from === id).map(roundOf));
    expect(rounds("a", startedRoundOf).size).toBeGreaterThan(2);
    expect(rounds("b", confirmedRoundOf)).toEqual(rounds("a", startedRoundOf));
    expect([...rounds("a", confirmedRoundOf), ...rounds("b", startedRoundOf)]).toEqual([0, 0]);
  });

  test("a board with the other kind ignores all that do not belong to an election", () => {
    const other = new Cluster({ initial, options: { replication: replication === "push" ? "pull" : "push" } });
    for (const message of record(replication, (cluster) => cluster.read("a", 1))) {
      const isShared = /vote/i.test(message.type);
      expect(replicationOf(message)).toBe(isShared ? null : replication);
      if (!isShared) other.inject(message);
    }
    for (const id of initial.voters) expect(other.member(id)).toMatchObject({ term: 0, leader: null });
  });
});

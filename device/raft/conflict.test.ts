import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { entriesOf } from "./messages.ts";
import { type ReplicationKind, replicationKinds } from "./options.ts";
import { electA } from "./scripted/absent-boards.fixture.ts";
import { Cluster } from "./scripted/cluster.ts";
import { diskOf } from "./scripted/memory-disk.ts";
import type { Term } from "./types.ts";

/** Replicates the log of leader a to follower b and returns the `prevIndex` of each message with entries. */
function replicateLogs(
  leader: readonly Term[],
  follower: readonly Term[],
  replication: ReplicationKind = "push",
): { readonly cluster: Cluster; readonly asked: readonly number[] } {
  const term = Math.max(0, ...leader, ...follower);
  const cluster = new Cluster({
    initial: simpleConfiguration(["a", "b", "c"]),
    boards: ["a", "b"],
    options: { replication },
    recorded: false,
    disks: { a: diskOf(leader, term), b: diskOf(follower, term) },
  });
  cluster.isolate("b");
  electA(cluster, ["a", "c"]);
  cluster.heal();
  cluster.heartbeat("a");
  const asked: number[] = [];
  for (let round = 0; round < 100 && cluster.messages({ to: "b" }).length > 0; round += 1) {
    asked.push(...cluster.messages({ to: "b" }).flatMap((message) => entriesOf(message)?.prevIndex ?? []));
    cluster.deliver({ to: "b" });
    cluster.deliver({ from: "b" });
  }
  return { cluster, asked };
}

/** The last index at which both logs have the same term: by log matching they agree up to there (§3.5). */
function agreement(leader: readonly Term[], follower: readonly Term[]): number {
  let index = 0;
  while (index < leader.length && index < follower.length && leader[index] === follower[index]) index += 1;
  return index;
}

/** The probes that the paper's simple search needs, one entry back at a time. */
function naiveProbes(leader: readonly Term[], follower: readonly Term[]): number {
  return leader.length - agreement(leader, follower) + 1;
}

/** Two logs that obey log matching: a common prefix, then terms that differ. */
const pairOfLogs = fc
  .tuple(
    fc.array(fc.nat(2), { maxLength: 8 }),
    fc.array(fc.nat(3), { maxLength: 12 }),
    fc.array(fc.nat(3), { maxLength: 12 }),
  )
  .map(([common, ofLeader, ofFollower]) => {
    const beginning = growing(1, common, 1);
    const next = (beginning.at(-1) ?? 0) + 1;
    // One log has odd steps and the other even ones, so that they share no term after the common prefix.
    return {
      leader: [...beginning, ...growing(next, ofLeader, 2)],
      follower: [...beginning, ...growing(next + 1, ofFollower, 2)],
    };
  });

function growing(from: Term, steps: readonly number[], stride: number): readonly Term[] {
  let term = from;
  return steps.map((step) => {
    term += step * stride;
    return term;
  });
}

describe("fast back-up on conflict", () => {
  test("for any two logs that obey log matching, the leader finds the last common entry and the follower ends with the leader's log", async () => {
    await fc.assert(
      fc.property(pairOfLogs, fc.constantFrom(...replicationKinds), ({ leader, follower }, replication) => {
        const { cluster, asked } = replicateLogs(leader, follower, replication);
        const [a, b] = [cluster.raft("a"), cluster.raft("b")];
        expect(b.lastIndex).toBe(a.lastIndex);
        for (let index = 1; index <= a.lastIndex; index += 1) expect(b.termAt(index)).toBe(a.termAt(index));
        expect(Math.min(...asked)).toBe(Math.min(agreement(leader, follower), leader.length));
      }),
      { numRuns: 150 },
    );
  });

  test("it needs no more probes than a search entry by entry, and about one for each term that differs", async () => {
    await fc.assert(
      fc.property(pairOfLogs, ({ leader, follower }) => {
        const { asked } = replicateLogs(leader, follower);
        const from = agreement(leader, follower);
        const differing = new Set([...leader.slice(from), ...follower.slice(from)]).size;
        expect(asked.length).toBeLessThanOrEqual(naiveProbes(leader, follower));
        expect(asked.length).toBeLessThanOrEqual(differing + 2);
      }),
      { numRuns: 150 },
    );
  });

  test.each([
    { about: "a follower that is only short", leader: [1, 1, 2, 2, 2], follower: [1, 1], probes: 2 },
    { about: "an empty follower", leader: [1, 1, 2, 2, 2], follower: [], probes: 2 },
    { about: "a long tail of one dead term", leader: [1, 3, 3, 3], follower: [1, 2, 2, 2, 2, 2, 2], probes: 2 },
    {
      about: "a leader's long tail of one term",
      leader: [1, 1, 5, 5, 5, 5, 5],
      follower: [1, 1, 1, 1, 1, 1, 1],
      probes: 2,
    },
    { about: "terms that take turns", leader: [1, 2, 2, 4, 4, 6], follower: [1, 3, 3, 5, 5, 5], probes: 3 },
    { about: "nothing in common", leader: [2, 2, 2], follower: [1, 1, 1, 1], probes: 2 },
    { about: "a follower that is only longer", leader: [1, 1], follower: [1, 1, 1, 1], probes: 1 },
    { about: "equal logs", leader: [1, 2], follower: [1, 2], probes: 1 },
  ])("given $about, then $probes probes are enough", ({ leader, follower, probes }) => {
    const { cluster, asked } = replicateLogs(leader, follower);
    expect(asked).toHaveLength(probes);
    expect(cluster.raft("b").lastIndex).toBe(leader.length + 1);
  });

  test("given a late rejection, when the follower's match index is higher, then the leader does not go back below it", () => {
    const { cluster } = replicateLogs([1, 2, 2, 2], [1, 1, 1]);
    const term = cluster.raft("a").term;
    const late = {
      type: "appendRejected",
      from: "b",
      to: "a",
      term,
      prevIndex: 4,
      conflictTerm: 1,
      conflictIndex: 1,
      lastIndex: 3,
    } as const;
    cluster.inject(late);
    expect(cluster.messages({ to: "b" })).toEqual([]);
    cluster.propose("a", "x");
    cluster.drop();
    cluster.inject({ ...late, prevIndex: 6, lastIndex: 5 });
    expect(cluster.messages({ to: "b" })).toMatchObject([{ type: "append", prevIndex: 5 }]);
  });
});

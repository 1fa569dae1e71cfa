import { describe, expect, inject, test } from "vitest";
import { replicationKinds } from "../../device/raft/index.ts";
import { lawful } from "../laws.ts";
import { mutantNamed } from "../mutants.ts";
import { runHostileSeed, runSchedule } from "./run.ts";

describe.each(replicationKinds)("the core with %s under a hostile scheduler", (replication) => {
  const isPush = replication === "push";

  test("given the correct rules, then no check fails and every cluster recovers", () => {
    for (let seed = 1; seed <= (inject("isThorough") ? 30 : 1); seed += 1) {
      const { violation, schedules, elections } = runHostileSeed(seed, lawful.rules, replication);
      expect(violation, `seed ${seed}`).toBeNull();
      expect(elections).toBeGreaterThan(3 * schedules);
    }
  });

  test("given a seed, then its run repeats exactly, also from its steps as JSON", () => {
    const { last, ...outcome } = runHostileSeed(7, lawful.rules, replication, 1);
    expect(runHostileSeed(7, lawful.rules, replication, 1)).toEqual({ last, ...outcome });
    const repeated = runSchedule(JSON.parse(JSON.stringify(last)), lawful.rules);
    expect(repeated).toMatchObject({ steps: outcome.steps, elections: outcome.elections });
    expect(repeated).toEqual(runSchedule(last, lawful.rules));
    expect(runHostileSeed(8, lawful.rules, replication, 1).fingerprint).not.toBe(outcome.fingerprint);
  });

  test.each([
    ["votes-without-looking-at-the-log", "votes are for logs that are up to date"],
    ["votes-twice-in-a-term", "one vote a term"],
    ["forgets-its-vote-at-restart", "a board keeps its promises"],
    ["counts-itself-before-durable", "what is committed is on the disks of a majority"],
    ["commits-an-old-term-by-counting", "a leader commits by counting only in its own term"],
    ["skips-the-consistency-check", isPush ? "log matching" : "a match index is true"],
    ["answers-before-commit", "state machine safety"],
    ["any-answer-confirms-the-latest-round", isPush ? "a read is confirmed by a majority" : "a healed cluster serves"],
    ["allows-two-changes-at-once", "one change of members at a time"],
    ["snapshots-without-configuration", "a snapshot carries the configuration in force"],
    [
      "mixes-parts-of-two-snapshots",
      isPush ? "a snapshot is the state at its index" : "a healed cluster comes to rest",
    ],
    ["remembers-match-indexes", "a match index is true"],
    ["forgets-a-lease-at-restart", "a lease rests on promises that are kept"],
    // These need seconds of schedules with push, and a campaign with pull.
    ...(isPush && inject("isThorough")
      ? [["resumes-its-lease-after-a-transfer", "a leader that hands over has no lease"]]
      : []),
    ...(isPush && inject("isThorough") ? [["leases-from-the-answer", "a lease excludes other leaders"]] : []),
    ["a-save-covers-later-entries", "a board knows what is on its disk"],
  ])("given the mutant %s, then a schedule breaks: %s", (name, invariant) => {
    const { rules } = mutantNamed(name)?.laws ?? lawful;
    const { violation, last } = runHostileSeed(1, rules, replication, 400);
    expect(violation?.invariant).toBe(invariant);
    expect(runSchedule(last, rules).violation).toEqual(violation);
  });

  test("given a leader that never commits, then the cluster does not come to rest", () => {
    const { violation } = runHostileSeed(
      1,
      () => ({ ...lawful.rules(), mayCommitByCounting: () => false }),
      replication,
      400,
    );
    expect(violation?.invariant).toBe("a healed cluster comes to rest");
  });
});

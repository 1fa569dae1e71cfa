import { expect, test } from "vitest";
import { replicationOfSeed } from "./seed.ts";
import { runSeed } from "./seed-run.ts";

/** `campaign.system.test.ts` runs hundreds. The first two take longer than all of these. */
const seeds = [3, 4, 5, 6];

test("given some seeds of a campaign, then no check fails", { timeout: 120_000 }, () => {
  const failures = seeds.flatMap((seed) => {
    const { failure } = runSeed(seed, { replication: replicationOfSeed(seed) });
    return failure === null ? [] : [`seed ${seed}: ${failure.by}: ${failure.detail}`];
  });
  expect(failures).toEqual([]);
});

test("given a SET that is repeated after its key has expired, then the earlier null reply is not blamed", () => {
  expect(runSeed(831_552_467, { replication: "push" }).failure).toBeNull();
});

test("given recipes that write without a pause, then boards that keep up count as recovered from a bad disk", () => {
  const { scenario, failure } = runSeed(151_281_075);
  expect([scenario.service?.name, scenario.badDisk?.harm, failure]).toEqual([
    "coordination",
    "from an older copy",
    null,
  ]);
});

test("given a disk with damage that no start has found yet, then it is replaced before another one goes bad", () => {
  const { scenario, run, failure } = runSeed(598_896_521);
  expect([run.faults["bit-rot"], scenario.badDisk?.harm, failure]).toEqual([expect.any(Number), "deleted", null]);
});

test("given gateways whose reports overlap on a slow network, then these do not count as stuck reads", () => {
  const { scenario, failure } = runSeed(413_548_479, { replication: "pull" });
  expect([scenario.service?.name, scenario.network.hopUsMax, failure]).toEqual(["cache", 25_000, null]);
});

test("given one entry in each slow round trip, then a new disk gets the time to catch up", () => {
  const { scenario, failure } = runSeed(413_549_765, { replication: "pull" });
  expect([scenario.raft.appendEntriesMax, scenario.network.hopUsMax, failure]).toEqual([1, 25_000, null]);
});

test("given a retry of a batch that retention has deleted, then its second copy is not blamed", () => {
  const { scenario, failure } = runSeed(413_550_098);
  expect([scenario.service?.name, failure]).toEqual(["event-log", null]);
});

test("given a leader that repeats parts in the turn in which it learns of their loss, then it is not blamed", () => {
  const { scenario, failure } = runSeed(973_238_538);
  expect([scenario.turnUs, failure]).toEqual([175, null]);
});

test("given a full cluster and a client that only writes, then its refusals count as answers", () => {
  const { run, failure } = runSeed(874_897_065);
  expect([run.situations, failure]).toEqual([expect.arrayContaining(["the state reaches its quota"]), null]);
});

test("given a log that commits 15 entries a second, then clients that ask for sessions do not keep it overloaded", () => {
  const { scenario, failure } = runSeed(886_832_414, { replication: "pull" });
  expect([scenario.service?.name, scenario.raft.appendEntriesMax, failure]).toEqual(["coordination", 1, null]);
});

test("given disks that are damaged before the first election, then the empty ones of their cluster still elect a leader", () => {
  expect(runSeed(89_997_693, { replication: "pull" }).failure).toBeNull();
});

test("given slow heartbeats, then an older copy returns only after the others have stored its later state", () => {
  const { scenario, failure } = runSeed(89_998_870, { replication: "pull" });
  expect([scenario.raft.heartbeatUs, scenario.badDisk?.harm, failure]).toEqual([484_458, "from an older copy", null]);
});

test("given boards that are removed before the topic exists, then the last one need not serve the event log", () => {
  const { scenario, run, failure } = runSeed(460_869_206, { replication: "pull" });
  expect([scenario.service?.name, run.faults["remove-member"], failure]).toEqual(["event-log", 4, null]);
});

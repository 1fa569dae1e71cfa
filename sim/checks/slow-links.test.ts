import { expect, test } from "vitest";
import { defaultRaftOptions } from "../../device/raft/index.ts";
import { worldSettings } from "../cluster/harness-settings.ts";
import { World } from "../cluster/world.ts";
import { demandLargeEntry, slowLinksOf } from "./slow-links.ts";

test.each([
  ["push", 10, "all"],
  ["pull", 10, "all"],
  ["push", 10, "the followers'"],
  ["pull", 100, "all"],
] as const)("given %s and %i Mbit/s on %s links, then the largest entry replicates without an election", (...given) => {
  const [replication, speed, whose] = given;
  const world = new World({ ...worldSettings({ raft: { replication } }), createLinks: slowLinksOf([]) });
  world.powerOn();
  world.runFor(1_500_000);
  const followers = world.boards.filter((board) => board !== world.leader);
  const slow = whose === "all" ? [...world.boards, ...world.bench.brokers] : followers;
  for (const { name } of slow) world.network.setSpeed(name, speed);
  expect(demandLargeEntry(world, defaultRaftOptions.entryBytesMax)).toBeNull();
  expect([world.violation, world.invariants.elections]).toEqual([null, 1]);
});

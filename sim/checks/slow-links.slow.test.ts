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

// Receipts wait behind the data on the broker's link, and then arrive in a burst.
test.each([50, 100, 135])(
  "given a slow broker and heartbeats every %i ms, then no payload waits much longer than a lane allows",
  (heartbeatMs) => {
    const sentUs = new WeakMap<Uint8Array, number>();
    let longestUs = 0;
    const world: World = new World({
      ...worldSettings({ raft: { replication: "pull", heartbeatUs: 1_000 * heartbeatMs } }),
      createLinks(host) {
        const sendGateway: typeof host.network.sendGateway = (from, to, topic, message) => {
          sentUs.set(message.body, world.nowUs);
          host.network.sendGateway(from, to, topic, message);
        };
        const links = slowLinksOf([])({ ...host, network: { sendGateway, setSpeed: () => undefined } });
        const arrived = links.arrived.bind(links);
        links.arrived = (to, from, payload, boot) => {
          longestUs = Math.max(longestUs, world.nowUs - (sentUs.get(payload.message.body) ?? 0));
          arrived(to, from, payload, boot);
        };
        return links;
      },
    });
    world.powerOn();
    world.runFor(1_500_000);
    for (const name of ["broker", world.leader?.name ?? ""]) world.network.setSpeed(name, 10);
    longestUs = 0;
    const failure = demandLargeEntry(world, defaultRaftOptions.entryBytesMax);
    const delayUsMax = 400 * (300 - 1.5 * heartbeatMs);
    expect([failure, world.violation, world.invariants.elections]).toEqual([null, null, 1]);
    expect(longestUs).toBeLessThan(1.25 * delayUsMax);
  },
);

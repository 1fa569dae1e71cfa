import { expect, test } from "vitest";
import type { ReplicaEvent } from "../../device/replica/host.ts";
import { demandAgreement, demandLiveness } from "../checks/liveness.ts";
import { simulate } from "../harness.ts";
import { loseEntriesUnnoticed } from "./unnoticed-loss.ts";

/** A quiet cluster after some seconds of work, and its events from then on. */
function quietCluster(boards: number) {
  const events: ReplicaEvent[] = [];
  const { world } = simulate({ boards, onEvent: (event) => event.kind === "board" && events.push(event.event) });
  for (const client of world.clients) client.startWork();
  world.runFor(5_000_000);
  expect(demandLiveness(world, world.boards)).toBeNull();
  events.length = 0;
  return { world, events };
}

test("given a follower that has lost acknowledged entries without a trace, then it stops and rejoins as a new member", () => {
  const { world, events } = quietCluster(3);
  expect(loseEntriesUnnoticed(world, world.random)).toBe(true);
  expect(demandAgreement(world, world.boards)).toBeNull();
  expect(world.violation).toBeNull();
  expect(events.filter(({ type }) => ["stopped", "damaged", "reborn"].includes(type))).toMatchObject([
    { type: "stopped", invariant: "acknowledged entries are never lost" },
    { type: "damaged", damage: { reason: "the log has lost acknowledged entries" } },
    { type: "reborn" },
  ]);
});

test("given two boards, which have no quorum without one of them, then no disk loses entries", () => {
  const { world } = quietCluster(2);
  expect(loseEntriesUnnoticed(world, world.random)).toBe(false);
});

/** Compares the clocks of nodes with the true order of events, in random runs. */

import type { Json } from "../../../device/json.ts";
import type { Program } from "../../../device/node/index.ts";
import { createRandom } from "../../../device/random.ts";
import { type CausalEvent, Causality } from "../../../sim/nodes/causality.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import { NodeWorld } from "../../../sim/nodes/nodes.ts";

/** The promises of clocks, from weak to strong. */
export const clockPromises = {
  consistent: "if a leads to b, then a's timestamp is smaller",
  exact: "a's timestamp is smaller if and only if a leads to b",
} as const;

/** The name of a promise. */
export type ClockPromise = keyof typeof clockPromises;

/** An event and the timestamp that its node gave it. */
export type StampedEvent = { readonly event: CausalEvent; readonly stamp: Json };

/**
 * Runs nodes that stamp events (`event`, `notice`, `read`; see `device/algorithms/clock`). Their wall clocks differ by up
 * to 2 s, and each may jump by up to 90 s.
 */
export function runClocks(program: Program, seed: number): readonly StampedEvent[] {
  const ids = ["n1", "n2", "n3"];
  const random = createRandom(seed);
  const causality = new Causality();
  const world = new NodeWorld({
    ids,
    seed,
    start: causality.watch(hostOf(program)),
    latencyUs: (drawn) => drawn.between(100, 50_000),
  });
  for (const id of ids) world.clockOf(id).jumpWall(random.between(-2_000, 2_000) * 1_000);
  for (let number = 0; number < 20; number += 1) {
    world.runUntil(world.nowUs + random.between(0, 30_000));
    if (random.chance(1, 10)) world.clockOf(random.pick(ids)).jumpWall(random.between(-90_000, 90_000) * 1_000);
    const dest = random.pick(ids);
    const to = ids.filter((id) => id !== dest && random.chance(1, 2));
    world.carry({ src: "c1", dest, body: { type: "event", to } });
  }
  world.runUntilQuiet();
  const stamps = new Map(ids.map((id) => [id, [...(world.peek(id, { type: "read" })?.["stamps"] ?? [])]]));
  const events = causality.events.filter(({ message }) => ["event", "notice"].includes(message?.body.type ?? ""));
  return events.map((event) => ({ event, stamp: stamps.get(event.node)?.shift() ?? null }));
}

/** Returns the first contradiction to a promise in one sentence, or `null`. */
export function checkClocks<Stamp extends Json>(
  promise: ClockPromise,
  events: readonly StampedEvent[],
  isSmaller: (one: Stamp, other: Stamp) => boolean,
): string | null {
  for (const one of events) {
    for (const other of events) {
      const leads = other.event.past.has(one.event);
      // The caller knows the type of its stamps.
      const smaller = isSmaller(one.stamp as Stamp, other.stamp as Stamp);
      const names = `${one.event.node}'s event with timestamp ${JSON.stringify(one.stamp)}`;
      const later = `${other.event.node}'s event with ${JSON.stringify(other.stamp)}`;
      if (leads && !smaller) return `${names} leads to ${later}.`;
      if (promise === "exact" && smaller && !leads) return `${names} has nothing to do with ${later}.`;
    }
  }
  return null;
}

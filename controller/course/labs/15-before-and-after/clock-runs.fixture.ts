/** Random runs of nodes with clocks. */

import type { Message, Program } from "../../../../device/node/index.ts";
import { createRandom } from "../../../../device/random.ts";
import { hostOf, type StartNode } from "../../../../sim/nodes/node-host.ts";
import { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { CausalEvent, StampedEvent } from "./clock-runs.ts";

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

/** Records the true order of events, which no clock of a node can see: Lamport's "happened before". */
class Causality {
  readonly events: (CausalEvent & { readonly message: Message | null })[] = [];
  readonly #latest = new Map<string, CausalEvent>();
  readonly #origins = new Map<Message, CausalEvent>();

  /** Returns the same setting of a world, with this observer. */
  watch(start: StartNode): StartNode {
    return (settings) => {
      const host = start(settings);
      return {
        turn: (input, done) => {
          const event = this.#begin(settings.id, input.message);
          host.turn(input, (outcome) => {
            if ("messages" in outcome) for (const message of outcome.messages) this.#origins.set(message, event);
            done(outcome);
          });
        },
        kill: () => host.kill(),
      };
    };
  }

  #begin(node: string, message: Message | null): CausalEvent {
    const origin = message === null ? undefined : this.#origins.get(message);
    const causes = [this.#latest.get(node), origin].filter((event) => event !== undefined);
    const event = { node, message, past: new Set(causes.flatMap((cause) => [cause, ...cause.past])) };
    this.events.push(event);
    this.#latest.set(node, event);
    return event;
  }
}

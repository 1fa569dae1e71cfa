import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { defaultReplicaOptions } from "../../../device/replica/options.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { defaultWorkload } from "../../cluster/workload.ts";
import { World } from "../../cluster/world.ts";
import type { WorldEvent, WorldSettings } from "../../cluster/world-settings.ts";
import { mutantNamed } from "../../mutants.ts";
import { Coordination } from "./coordination.ts";
import { type RecipeName, recipeNames } from "./recipes.ts";
import { coordination } from "./service.ts";

const file = new URL("../../../hardware/benches/three-boards.yaml", import.meta.url);
const bench = parseBench(readFileSync(file, "utf8"), "three-boards.yaml");

/** Three boards, and applications with a session timeout of two seconds. */
function start(recipes: readonly RecipeName[], more: Partial<WorldSettings> = {}): World {
  const service = { services: [coordination], serviceSettings: { coordination: { recipes, timeoutMs: 2_000 } } };
  const settings = { bench, seed: 1, replica: defaultReplicaOptions, workload: defaultWorkload, ...service };
  const world = new World({ ...settings, ...more });
  world.powerOn();
  return world;
}

function successesOf(world: World): readonly number[] {
  const part = world.services.parts.find((each) => each instanceof Coordination);
  return part?.participants.map(({ successes }) => successes) ?? [];
}

describe("given applications with ZooKeeper's clients on a simulated bench", () => {
  test.each([...recipeNames, "lease"])(
    "when three of them run the recipe %s, then all succeed again and again",
    (recipe) => {
      const world = start([recipe, recipe, recipe]);
      const haveSucceeded = (): boolean => successesOf(world).every((successes) => successes >= 2);
      expect(world.runUntilTrue(haveSucceeded, 60_000_000)).toBe(true);
      expect(world.violation).toBeNull();
    },
  );

  test("when the holder's board loses its power, then another application gets the lock, and both continue", () => {
    const world = start(["lock", "lock", "lock"]);
    world.runFor(2_000_000);
    for (const { name } of world.boards) {
      const before = successesOf(world);
      world.powerCut(name);
      world.runFor(1_000_000);
      world.start(name);
      const haveSucceeded = (): boolean => successesOf(world).every((successes, at) => successes > (before[at] ?? 0));
      expect(world.runUntilTrue(haveSucceeded, 60_000_000)).toBe(true);
    }
    expect(world.violation).toBeNull();
  });

  test("when the same run is repeated and observed, then it has the same fingerprint", () => {
    const play = (more: Partial<WorldSettings> = {}): string => {
      const world = start([...recipeNames], more);
      world.runFor(1_500_000);
      world.crash("pi-1");
      world.runFor(1_500_000);
      return world.fingerprint;
    };
    const owners = new Set<string | null>();
    const onEvent = (event: WorldEvent) => event.kind === "tree" && event.node !== null && owners.add(event.node.owner);
    expect(play({ onEvent })).toBe(play());
    expect(owners).toContain("a client of pi-2");
  });

  test("when boards answer a write before its event, then the check of its client finds it", () => {
    const laws = mutantNamed("answers-before-the-event")?.laws;
    const world = start(["register"], laws === undefined ? {} : { laws });
    world.runFor(5_000_000);
    expect(world.violation?.invariant).toBe("an event arrives before any response that shows its change");
  });
});

import { describe, expect, test } from "vitest";
import { type CacheSettings, cacheDefaults } from "../../../device/gateway/redis/settings.ts";
import { worldSettings } from "../../cluster/harness-settings.ts";
import type { HistoryEvent } from "../../cluster/history.ts";
import { World } from "../../cluster/world.ts";
import type { WorldEvent, WorldSettings } from "../../cluster/world-settings.ts";
import { lawful } from "../../laws.ts";
import { mutantNamed } from "../../mutants.ts";
import { cacheLeader } from "./sim-cache.ts";
import { type UseName, useNames } from "./uses.ts";

/** Three boards after two seconds of work, each with two clients. */
function start(uses: readonly UseName[], cache: Partial<CacheSettings>, more: Partial<WorldSettings> = {}): World {
  const clients = Array.from({ length: 6 }, () => uses);
  const settings = { cache: { ...cacheDefaults, origin: "http://origin", ...cache }, clients, hasQuota: false };
  const world = new World({ ...worldSettings({ boards: 3 }), serviceSettings: { cache: settings }, ...more });
  world.powerOn();
  world.runFor(2_000_000);
  return world;
}

/** Cuts the cable of the cache's leader until another board leads, and returns the former. */
function cutLeader(world: World): string {
  const leader = world.services.boardOf(cacheLeader) ?? expect.unreachable();
  world.network.cutCable(leader, "both");
  world.runFor(2_500_000);
  world.network.healCable(leader);
  return leader;
}

/** Lets the clients finish as a campaign does. */
function demandProgress(world: World) {
  const runUntil = (condition: () => boolean, withinUs: number) => world.runUntilTrue(condition, withinUs);
  for (const part of world.services.parts) part.healed?.();
  return world.services.parts.flatMap((part) => part.demandProgress?.(world.boards, runUntil) ?? []);
}

describe("given clients of the cache on a simulated bench", () => {
  test.each(["majority", "best-effort"] as const)("when the leader is cut off in %s, then another serves", (mode) => {
    const history: HistoryEvent[] = [];
    const world = start(useNames, { mode, lagMax: 3 }, { record: (event) => history.push(event) });
    expect(cutLeader(world)).not.toBe(world.services.boardOf(cacheLeader));
    expect(demandProgress(world)).toEqual([]);
    expect(world.violation).toBeNull();
    expect(history.some(({ type, key }) => type === "ok" && key.startsWith("cache:"))).toBe(mode === "majority");
  });

  test("when slow disks make them repeat their pushes, then the further copies of a job are no violation", () => {
    const world = start(["queue"], { mode: "majority" });
    for (const { disk } of world.boards) disk.stall();
    world.runFor(600_000);
    for (const { disk } of world.boards) disk.resume();
    world.runFor(1_500_000);
    expect(world.violation).toBeNull();
  });

  test("when no majority runs, then the demand for progress fails", () => {
    const world = start(["reads"], {});
    for (const { name } of world.boards.slice(1)) world.powerCut(name);
    expect(demandProgress(world)).toMatchObject([{ demand: "the cache serves every client" }]);
  });

  test("when they fill a small cache, then the events show its leader", () => {
    const events: WorldEvent[] = [];
    const world = start(
      ["fill"],
      { maxmemoryMegabytes: 0.002, eviction: "volatile-lru" },
      { onEvent: (event) => events.push(event) },
    );
    const leader = { board: world.services.boardOf(cacheLeader), token: expect.any(Number) };
    expect(events.filter(({ kind }) => kind === "cacheLeader")).toMatchObject([{ leader }]);
  });

  test.each([
    ["the correct rules", null],
    ["follows-the-wall-clock", { invariant: "no key expires before its time", detail: expect.stringMatching(/clock/) }],
  ])("when boards with a later clock take over under %s, then the violation is %j", (name, violation) => {
    const world = start(["fill", "expiry"], {}, { laws: mutantNamed(name)?.laws ?? lawful });
    for (const { name: board } of world.boards) {
      if (board !== world.services.boardOf(cacheLeader)) world.jumpClock(board, 604_800_000_000);
    }
    cutLeader(world);
    expect(world.violation && { invariant: world.violation.invariant, detail: world.violation.detail }).toEqual(
      violation,
    );
  });

  test.each([
    ["answers-before-the-log", "majority", "no reply precedes the commit of its change"],
    ["overtakes-held-answers", "majority", "the replies on a connection are in order"],
    ["expires-keys-by-its-own-clock", "majority", "an expired key stays gone"],
    ["leads-too-early", "majority", "a new leader has all changes of its predecessors"],
    ["keeps-outdated-work", "best-effort", "FETCH keeps no result from before a write"],
    ["has-no-lag-limit", "best-effort", "a leader loses at most lagMax changes"],
  ] as const)("when the boards run %s, then a check fails", (name, mode, invariant) => {
    const { laws } = mutantNamed(name) ?? expect.unreachable();
    const world = start(["counter", name === "keeps-outdated-work" ? "work" : "expiry"], { mode, lagMax: 3 }, { laws });
    if (world.violation === null) cutLeader(world);
    expect(world.violation).toMatchObject({ invariant });
  });

  test.each([
    ["relays-abandoned-commands", "majority", "once", "an abandoned request reaches no later leader"],
    ["confirms-for-a-new-connection", "best-effort", "wait", "a write that WAIT confirms is committed"],
    ["publishes-before-the-log", "majority", "news", "no message precedes the commit of its change"],
    ["moves-by-copying", "majority", "queue", "an acknowledged push is in exactly one list"],
  ] as const)("when the boards run %s and lose their leaders, then a check fails", (name, mode, use, invariant) => {
    const { laws } = mutantNamed(name) ?? expect.unreachable();
    const world = start([use], { mode }, { laws });
    for (let cuts = 0; cuts < 10 && world.violation === null; cuts += 1) {
      cutLeader(world);
      world.runFor(1_000_000);
    }
    expect(world.violation).toMatchObject({ invariant });
  });
});

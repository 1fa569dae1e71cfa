/**
 * The cache in a campaign: its random settings, and its clients. Many bugs show only when clients meet on the same keys
 * under particular settings. So each seed draws a mode, limits and a few uses (the workloads of `uses.ts`), and five writers
 * share those uses. Further clients only read or `WAIT`, or call `FETCH`.
 *
 * The same seed gives the same settings and clients, and a check demands only what the drawn settings guarantee. After the
 * faults have healed, each client that can reach the healed boards must get a write into the log, or an out-of-memory error,
 * within 30 s. That demand is waived if the cluster has a quota and the cache has no leader.
 *
 * For example, a seed draws the mode `majority`, so the writers r1 to r5 also use `news`. r2 sends `SET safe r2-17` and
 * `PUBLISH news r2-17`. If a subscriber receives "r2-17" before the log has that value, the run reports a violation.
 * `best-effort` does not guarantee this order, so there the writers use `wait` instead.
 */

import type { CacheSettings } from "../../../device/gateway/redis/settings.ts";
import { type Random, shuffled } from "../../../device/random.ts";
import { controllerNode } from "../../../hardware/model.ts";
import type { LivenessFailure } from "../../checks/violation.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import { boardOfClient } from "../client.ts";
import type { RunUntil, ServicePart, ServiceWorld } from "../service.ts";
import { CampaignClient } from "./campaign-client.ts";
import type { Extras, SimCache } from "./sim-cache.ts";
import { Subscriber } from "./subscriber.ts";
import { type UseName, useNames } from "./uses.ts";

/** The cache of a campaign's world. Plain data. */
export type CampaignSettings = Extras & {
  readonly cache: CacheSettings;
  /** The uses of each client. */
  readonly clients: readonly (readonly UseName[])[];
  /** Whether the cluster's quota may leave no room for the nodes of the election. */
  readonly hasQuota: boolean;
};

/** Only some seeds have these, so that most keep the earlier formats. */
const usesOfFormat5: readonly UseName[] = ["queue", "collections"];

const servedWithinUs = 30_000_000;

/** As with faults, a seed has only some uses, so that its clients meet on the same keys. */
export function drawCampaign(random: Random, hasQuota: boolean, sessionMs: number): CampaignSettings {
  const names = shuffled(
    useNames.filter((name) => !usesOfFormat5.includes(name)),
    random,
    random.between(2, 7),
  );
  const isSmall = names.includes("fill") || random.chance(1, 4);
  const cache: CacheSettings = {
    mode: random.chance(3, 5) ? "majority" : "best-effort",
    lagMax: random.pick([1, 2, 3, 5, 8, "none"] as const),
    between: random.pick(["wait", "wait", "work", "stale"] as const),
    sessionMs,
    maxmemoryMegabytes: isSmall ? random.between(1_000, 4_000) / 1_000_000 : 32,
    eviction: random.pick(["volatile-lru", "volatile-lru", "volatile-lru", "allkeys-lru", "noeviction"] as const),
    origin: "http://origin",
  };
  const isSafe = cache.mode === "majority";
  // Every writer uses `once` and `expiry`, which the checks of most rules need. `news` and `reads` test guarantees that
  // only `majority` gives. In `best-effort`, `wait` replaces them, since only `WAIT` confirms a commit there.
  const always = ["once", "expiry", isSafe ? "news" : "wait"] as const;
  const only = [isSafe ? "reads" : "wait"] as const;
  const writers = Array.from({ length: 5 }, () => [...shuffled(names, random, 3), ...always]);
  const workers = random.fork("collections").chance(1, 4) ? [usesOfFormat5, usesOfFormat5] : [];
  const hasTimeServer = random.fork("time server").chance(1, 2);
  const entriesPerRollCall = random.fork("handover").pick([3, 10, 100]);
  const clients = [...writers, only, only, ["work"], ["work"], ...workers] as const;
  return { cache, clients, hasQuota, hasTimeServer, entriesPerRollCall };
}

/** The clients of a campaign. */
export class Campaign implements ServicePart {
  readonly #clients: readonly CampaignClient[];
  readonly #subscribers: readonly Subscriber[];
  readonly #cache: SimCache;
  readonly #hasQuota: boolean;

  constructor(world: ServiceWorld, { cache: settings, clients, hasQuota }: CampaignSettings, cache: SimCache) {
    this.#cache = cache;
    this.#hasQuota = hasQuota;
    this.#clients = clients.map((uses, index) => {
      const name = `r${index + 1}`;
      const random = world.random.fork(name);
      const first = boardOfClient(world.bench, index);
      return new CampaignClient(world, {
        name,
        random,
        settings,
        uses,
        first,
        // Only a client beside a board reaches it during a cut.
        place: random.chance(4, 5) ? first : controllerNode,
        loggedReplies: (id) => cache.log.replies(id),
        isLogged: (value) => cache.isLogged(value),
        timesSent: (request) => cache.attempts.countOf(request),
        onSent: (request, stream) => cache.attempts.sent(request, stream),
      });
    });
    const boards = clients.flat().includes("news") ? world.boards.slice(0, 3) : [];
    this.#subscribers = boards.map(
      ({ name }) =>
        new Subscriber(world, name, (value) => {
          if (settings.mode !== "majority" || !cache.isUnlogged(value)) return;
          world.report(
            "no message precedes the commit of its change",
            name,
            `a subscriber was told of the value "${value}", which the log lacks`,
          );
        }),
    );
  }

  poweredOn(): void {
    for (const client of [...this.#clients, ...this.#subscribers]) client.start();
  }

  healed(): void {
    for (const client of this.#clients) client.probe();
  }

  /** Each client that can reach the healed boards must get a write into the log. */
  demandProgress(healed: readonly SimBoard[], runUntil: RunUntil): LivenessFailure | null {
    const places = [controllerNode, ...healed.map(({ name }) => name)];
    const waiting = () => this.#clients.filter(({ place, isServed }) => places.includes(place) && !isServed);
    runUntil(() => waiting().length === 0, servedWithinUs);
    for (const client of [...this.#clients, ...this.#subscribers]) client.stop();
    const left = waiting().map(({ name }) => name);
    if (left.length === 0 || (this.#hasQuota && this.#cache.log.leader === null)) return null;
    return {
      demand: "the cache serves every client",
      withinUs: servedWithinUs,
      detail: `${left.join(", ")} still waits`,
    };
  }
}

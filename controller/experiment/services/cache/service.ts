/** The cache, and Redis's port. */

import { CountingClient, type CountingSettings } from "../../../../sim/services/cache/counting-client.ts";
import type { CacheEvent } from "../../../../sim/services/cache/events.ts";
import type { Service } from "../service.ts";
import { analyse, checkerOf } from "./analyse.ts";
import { dropEventsBefore } from "./leaders.ts";
import { findLeader, watchCache } from "./watch.ts";
import { counting, type Written, workloadKeys } from "./workload.ts";

export const cache = {
  name: "cache",
  protocol: "redis",
  workloadKeys,
  workloads: { cache: counting },
  promises: ["bounded-loss"],
  targets: {
    /** The board that leads the cache or, between two leaders, the latest one. */
    "cache-leader": {
      needs: "clients of the cache",
      endsWithProcess: true,
      condition: (board) => `if ${board} leads the cache`,
      find: findLeader,
      sighting: (event) => (event.leader === null ? null : { board: event.leader.board, rank: event.leader.token }),
    },
  },
  createClient: (workload, place) => new CountingClient(workload, place),
  watch: watchCache,
  eventKinds: ["cacheLeader", "cacheReached"],
  checkerOf,
  analyse,
  dropEventsBefore,
} as const satisfies Service<Written, CountingSettings, CacheEvent>;

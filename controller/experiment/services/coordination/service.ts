/** The coordination service: locks, elections and queues on the tree, and ZooKeeper's port. */

import { KeyClient, type KeyClientSettings } from "../../../../sim/services/coordination/key-client.ts";
import type { Service } from "../service.ts";
import { analyse } from "./analyse.ts";
import { type CoordinationEvent, dropEventsBefore } from "./state.ts";
import { watchTree } from "./watch.ts";
import { type Written, workloadKeys, workloads } from "./workloads.ts";

export const coordination = {
  name: "coordination",
  protocol: "zookeeper",
  workloadKeys,
  workloads,
  promises: ["one-holder", "no-late-writes"],
  targets: {
    /** The board beside which the client with the lock runs or, while the lock is free, the latest one. */
    holder: {
      needs: "clients with a lock",
      isOfClient: true,
      condition: (board) => `if the client beside ${board} has the lock`,
      sighting: (event) =>
        event.kind === "lock" && event.change.type === "holds"
          ? { board: event.board, rank: event.change.token }
          : null,
    },
  },
  createClient: (workload, place) => new KeyClient(workload, place),
  watch: watchTree,
  eventKinds: ["tree", "treeLost", "session", "lock"],
  analyse,
  dropEventsBefore,
} as const satisfies Service<Written, KeyClientSettings, CoordinationEvent>;

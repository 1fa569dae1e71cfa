/** The coordination service: locks, elections and queues on the tree, and ZooKeeper's port. */

import { KeyClient, type KeyClientSettings } from "../../../sim/services/coordination/key-client.ts";
import type { Service } from "../service.ts";
import { analyse } from "./analyse.ts";
import { watchTree } from "./seen-tree.ts";
import { type CoordinationEvent, withoutPast } from "./state.ts";
import { type Written, workloadKeys, workloads } from "./workloads.ts";

/** The tree's part of `events.jsonl`, in characters: an hour of five busy clients. */
const treeLengthMax = 5_000_000;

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
  watch: (nowUs, emit, lengthMax = treeLengthMax) => watchTree({ nowUs, emit, lengthMax }),
  eventKinds: ["tree", "treeLost", "session", "lock"],
  analyse,
  withoutPast,
} as const satisfies Service<Written, KeyClientSettings, CoordinationEvent>;

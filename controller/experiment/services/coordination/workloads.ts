/** The workloads of the coordination service. */

import { defaultWorkload } from "../../../../sim/cluster/workload.ts";
import { formatDurationUs } from "../../../../sim/kernel/duration.ts";
import type { ApplicationSettings } from "../../../../sim/services/coordination/applications/settings.ts";
import type { KeyClientSettings } from "../../../../sim/services/coordination/key-client.ts";
import { boundedDurationUs, type DurationBounds } from "../bounded-duration.ts";
import type { Fields, WorkloadKind } from "../service.ts";

/** The service's keys under `workload`. */
export type Written = {
  readonly hold?: string | undefined;
  readonly session?: string | undefined;
  readonly tokens?: boolean | undefined;
};

/** The schema of `Written`. */
export function workloadKeys({ duration, flag }: Fields) {
  return {
    hold: duration.optional().describe("With lock: how long a client keeps it, at least 100ms. 2s by default"),
    session: duration
      .optional()
      .describe(
        "After which time the session of a silent client ends, and the next client gets its lock: 1s to 1m, 3s by " +
          "default. With zookeeper: 4s to 40s, 4s by default",
      ),
    tokens: flag
      .optional()
      .describe("Whether boards refuse the writes of a client that has lost its lock. true by default"),
  };
}

/** Boards accept no shorter session. A longer one would not expire before the end of a usual run. */
const sessionBounds: DurationBounds = { minUs: 1_000_000, maxUs: 60_000_000, defaultUs: 3_000_000 };
/** The timeouts that the port grants. */
const portSessionBounds: DurationBounds = { minUs: 4_000_000, maxUs: 40_000_000, defaultUs: 4_000_000 };
const holdBounds: DurationBounds = { minUs: 100_000, maxUs: 600_000_000, defaultUs: 2_000_000 };
/** After the last fault, every client must have its turn once more. */
const roundUsMax = 10_000_000;
const ofHistory = ["linearizable", "exactly-once"];

/** The workloads, by `kind`. */
export const workloads: Readonly<Record<string, WorkloadKind<Written, KeyClientSettings>>> = {
  lock: application("lock", "take turns with a lock", ["hold", "session", "tokens"]),
  election: application("election", "elect a leader", ["session", "tokens"]),
  queue: application("queue", "pass items through a queue", []),
  zookeeper: {
    summary: "send single operations to the ZooKeeper port",
    keys: ["keys", "mix", "readMode", "timeout", "besideBoards", "session"],
    operationsPerSecond: defaultWorkload.operationsPerSecond,
    promises: ofHistory,
    expect: ofHistory,
    targets: [],
    resolve(written, common, problems) {
      if (common.readMode === "lease") {
        problems.add(
          ["workload", "readMode"],
          "The ZooKeeper protocol has no lease reads: write linearizable or stale.",
        );
      }
      return { ...common, settings: { sessionUs: boundedDurationUs(written, "session", portSessionBounds, problems) } };
    },
    format: ({ settings }) => ({ session: settings && formatDurationUs(settings.sessionUs) }),
  },
};

/** A workload whose clients depend on each other. They use our own client, each beside a board. */
function application(
  kind: ApplicationSettings["kind"],
  summary: string,
  keys: readonly (keyof Written)[],
): WorkloadKind<Written, KeyClientSettings> {
  const hasLock = kind !== "queue";
  const promises = hasLock ? [...ofHistory, "one-holder", "no-late-writes"] : ofHistory;
  return {
    summary,
    keys: [...keys, "timeout", "retryAfter"],
    // Quick enough for a story that people can follow.
    operationsPerSecond: 4,
    promises,
    expect: promises,
    targets: hasLock ? ["holder"] : [],
    resolve(written, { settings: _, ...common }, problems) {
      const { clients, operationsPerSecond } = common;
      if ((1_000_000 * clients) / operationsPerSecond > roundUsMax) {
        const message = `After the last fault, each of ${clients} clients must have its turn within ${formatDurationUs(roundUsMax)}: use fewer clients, or more operations per second.`;
        problems.add(["workload", "clients"], message);
      }
      const holdUs = boundedDurationUs(written, "hold", holdBounds, problems);
      const sessionUs = boundedDurationUs(written, "session", sessionBounds, problems);
      return {
        ...common,
        besideBoards: true,
        application: { kind, holdUs, sessionUs, tokens: written.tokens ?? true },
      };
    },
    format: ({ application: settings }) => ({
      hold: settings && formatDurationUs(settings.holdUs),
      session: settings && formatDurationUs(settings.sessionUs),
      tokens: settings?.tokens,
    }),
  };
}

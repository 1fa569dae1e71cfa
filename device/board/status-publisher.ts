/** Assembles a board's status. Publishes it regularly, and when no heartbeat restarts the election timer. */

import type { ReplicaOptions } from "../replica/options.ts";
import type { Replica } from "../replica/replica.ts";
import type { BoardStatus } from "../transport/envelope.ts";
import type { BoardClock } from "./board-clock.ts";
import type { BoardConfiguration } from "./configuration/configuration.ts";
import type { Gateways } from "./gateways/gateways.ts";
import type { Links } from "./links/links.ts";
import { RunningTimer } from "./running-timer.ts";
import { version } from "./version.ts";

/** Settings of a `StatusPublisher`. */
export type StatusPublisherSettings = {
  readonly configuration: Pick<BoardConfiguration, "boards" | "timing">;
  readonly options: ReplicaOptions;
  readonly keysExpireAtMs: number | null;
  readonly replica: Replica;
  readonly links: Pick<Links, "twins" | "publishStatus">;
  readonly gateways: Pick<Gateways, "status">;
  readonly clock: Pick<BoardClock, "monotonicUs">;
  readonly carrier: () => boolean | null;
  /** Called before each regular publication. */
  readonly onInterval: () => void;
};

/** How often the status is published even if nothing has changed, as a sign of life. */
const statusEveryMs = 1_000;

/** Publishes from its creation until `stop`. The replica publishes its own changes. */
export class StatusPublisher {
  readonly #settings: StatusPublisherSettings;
  readonly #electionTimer = new RunningTimer();
  readonly #intervals: readonly NodeJS.Timeout[];

  constructor(settings: StatusPublisherSettings) {
    const { configuration, replica, links, onInterval } = settings;
    this.#settings = settings;
    this.#intervals = [
      setInterval(() => {
        onInterval();
        links.publishStatus();
      }, statusEveryMs),
      setInterval(() => {
        if (this.#electionTimer.look(replica.raft?.timeoutAt)) links.publishStatus();
      }, configuration.timing.heartbeatMs),
    ];
  }

  get status(): BoardStatus {
    const { options, keysExpireAtMs, replica, links, gateways, clock, carrier } = this.#settings;
    const configuration = replica.raft?.configuration;
    const pinned = configuration?.pinned ?? [];
    const { founding, guard } = replica;
    const strangers = [...(guard?.strangers ?? [])];
    const { copies } = links.twins;
    return {
      ...replica.status,
      lastTerm: replica.raft?.lastTerm ?? 0,
      voters: configuration?.voters ?? [],
      learners: configuration?.learners ?? [],
      ...(pinned.length === 0 ? {} : { pinned }),
      ...(founding === null ? {} : { founding }),
      ...(strangers.length === 0 ? {} : { strangers }),
      boards: this.#settings.configuration.boards.map(({ name }) => name),
      ...replica.waiting,
      ...gateways.status,
      ...(copies === null ? {} : { copies }),
      ...this.#electionTimer.status(replica.raft?.timeoutAt, clock.monotonicUs()),
      space: {
        stateBytes: replica.machines?.sizeBytes() ?? 0,
        quotaBytes: replica.quota?.bytes ?? options.quotaBytes,
        ownQuotaBytes: options.quotaBytes,
      },
      replication: options.raft.replication,
      ...(keysExpireAtMs !== null && { keysExpireAtMs: keysExpireAtMs }),
      version,
      carrier: carrier(),
    };
  }

  stop(): void {
    for (const interval of this.#intervals) clearInterval(interval);
  }
}

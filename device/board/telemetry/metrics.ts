/** A board's metrics for Prometheus. */

import { monitorEventLoopDelay } from "node:perf_hooks";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import type { BoardStatus } from "../../transport/envelope.ts";
import type { Happening } from "./happening.ts";

/** Values that are read from a board whenever its metrics are collected, so each function must be cheap. */
export type MetricsSource = {
  status(): BoardStatus;
  /** The state of the board's connection to each broker, and its unsent bytes. */
  brokers(): readonly { readonly broker: string; readonly isUp: boolean; readonly waitingBytes: number }[];
  /** The number of dropped payloads, by reason. */
  drops(): ReadonlyMap<string, number>;
  /** The number of clients' requests without a reply yet. */
  pendingRequests(): number;
  /** The number of records that the flight recorder could not write. */
  lostRecords(): number;
};

/** The metrics of one board. Some are counted by the `observe` methods, the others are read from the source. */
export type Metrics = {
  observeEvent(happening: Happening): void;
  /** The time from the start of an entry's save on this board until it is applied. */
  observeCommit(us: number): void;
  /** The duration of a flush. */
  observeFlush(us: number): void;
  /** All metrics in Prometheus' text format. */
  text(): Promise<string>;
  readonly contentType: string;
  /** Stops measuring the event loop. */
  close(): void;
};

const roles = ["opening", "joining", "follower", "preCandidate", "candidate", "leader", "stopped"] as const;

/** From 0.1 ms, as on a good disk, to 10 s, as measured on a bad SD card. */
const bucketsSeconds = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];

const eventLoopEveryMs = 20;

/** Creates the metrics and starts to measure the event loop. */
export function createMetrics(source: MetricsSource): Metrics {
  const registry = new Registry();
  const eventLoop = monitorEventLoopDelay({ resolution: eventLoopEveryMs });
  eventLoop.enable();
  addStatus(registry, source);
  addQueues(registry, source);
  addProcess(registry, eventLoop);

  const registers = [registry];
  const counter = (name: string, help: string) => new Counter({ name, help, registers });
  const histogram = (name: string, help: string) => new Histogram({ name, help, buckets: bucketsSeconds, registers });
  const elections = counter("adrift_elections_total", "Elections that this board started");
  const leaderChanges = counter("adrift_leader_changes_total", "New leaders that this board has seen");
  const commits = histogram(
    "adrift_commit_seconds",
    "Time from the start of an entry's save on this board until it is applied",
  );
  const flushes = histogram("adrift_flush_seconds", "Duration of flushes");
  return {
    observeEvent(happening): void {
      if (happening.kind !== "replica") return;
      const { event } = happening;
      if (event.type === "role" && event.role === "candidate") elections.inc();
      if (event.type === "leader" && event.leader !== null) leaderChanges.inc();
    },
    observeCommit: (us) => commits.observe(us / 1_000_000),
    observeFlush: (us) => flushes.observe(us / 1_000_000),
    text: () => registry.metrics(),
    contentType: registry.contentType,
    close: () => void eventLoop.disable(),
  };
}

const statusGauges: readonly (readonly [name: string, help: string, read: (status: BoardStatus) => number | null])[] = [
  ["adrift_term", "The current term", ({ term }) => term],
  ["adrift_commit_index", "The last committed entry", ({ commitIndex }) => commitIndex],
  ["adrift_applied_index", "The last applied entry", ({ appliedIndex }) => appliedIndex],
  ["adrift_last_index", "The last entry of the log", ({ lastIndex }) => lastIndex],
  ["adrift_state_bytes", "The estimated memory that the state takes", ({ space }) => space?.stateBytes ?? null],
  ["adrift_quota_bytes", "The size beyond which the state may not grow", ({ space }) => space?.quotaBytes ?? null],
  [
    "adrift_carrier",
    "Whether a network interface has a carrier; absent if unknown",
    ({ carrier }) => (carrier === null ? null : Number(carrier)),
  ],
];

function addStatus(registry: Registry, source: MetricsSource): void {
  for (const [name, help, read] of statusGauges) addGauge(registry, name, help, () => read(source.status()));
  addLabelled(registry, "adrift_role", "1 for the board's role, 0 for all others", "role", () => {
    const { role } = source.status();
    return roles.map((each) => [each, Number(each === role)]);
  });
  addLabelled(registry, "adrift_version", "1 for the version of the board's software", "version", () => [
    [source.status().version, 1],
  ]);
}

function addQueues(registry: Registry, source: MetricsSource): void {
  addLabelled(registry, "adrift_broker_connected", "1 for brokers that the board is connected to", "broker", () =>
    source.brokers().map(({ broker, isUp }) => [broker, Number(isUp)]),
  );
  addLabelled(registry, "adrift_broker_waiting_bytes", "Bytes not sent to the broker yet", "broker", () =>
    source.brokers().map(({ broker, waitingBytes }) => [broker, waitingBytes]),
  );
  addGauge(registry, "adrift_pending_requests", "Requests without a reply yet", () => source.pendingRequests());
  new Counter({
    name: "adrift_dropped_payloads_total",
    help: "Dropped payloads, by reason",
    labelNames: ["reason"],
    registers: [registry],
    collect(): void {
      this.reset();
      for (const [reason, count] of source.drops()) this.inc({ reason }, count);
    },
  });
  new Counter({
    name: "adrift_lost_flight_records_total",
    help: "Records that the flight recorder could not write",
    registers: [registry],
    collect(): void {
      this.reset();
      this.inc(source.lostRecords());
    },
  });
}

/** Node's histogram contains the intervals between samples, so the sampling interval is subtracted from each value. */
function addProcess(registry: Registry, eventLoop: ReturnType<typeof monitorEventLoopDelay>): void {
  addGauge(registry, "process_resident_memory_bytes", "Resident memory", () => process.memoryUsage.rss());
  const help = "Delay of the event loop since the metrics were last read";
  addLabelled(registry, "adrift_event_loop_delay_seconds", help, "quantile", () => {
    const quantiles = [0.5, 0.99, 1].map((quantile): [string, number] => {
      const delayMs = eventLoop.percentile(100 * quantile) / 1e6 - eventLoopEveryMs;
      return [String(quantile), Math.max(0, delayMs) / 1_000];
    });
    eventLoop.reset();
    return quantiles;
  });
}

/** Adds a gauge that is read when metrics are collected. `null`: it has no value now. */
function addGauge(registry: Registry, name: string, help: string, read: () => number | null): void {
  new Gauge({
    name,
    help,
    registers: [registry],
    collect(): void {
      const value = read();
      if (value === null) this.remove();
      else this.set(value);
    },
  });
}

/** Adds a gauge with one value for each value of a label. */
function addLabelled(
  registry: Registry,
  name: string,
  help: string,
  label: string,
  read: () => readonly (readonly [string, number])[],
): void {
  new Gauge<string>({
    name,
    help,
    labelNames: [label],
    registers: [registry],
    collect(): void {
      this.reset();
      for (const [value, number] of read()) this.set({ [label]: value }, number);
    },
  });
}

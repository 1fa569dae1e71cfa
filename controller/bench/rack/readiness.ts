/**
 * Waits for a rack whose brokers run on its boards. No broker answers while they boot. With DHCP and mDNS, a board's connections
 * also come up seconds apart, and a fault in between would leave no majority although Raft is not to blame.
 */

import type { Bench } from "../../../hardware/bench.ts";
import { benchCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";
import { listed } from "../../base/words.ts";
import { returnWithinUs } from "../bench-driver.ts";
import type { BoardRow } from "../cluster/board-table.ts";
import type { ClusterObserver } from "../cluster/observer.ts";
import type { BenchSettings } from "../real-bench.ts";
import { type Time, waitUntil } from "../time.ts";

/** What the waits read of a cluster. */
export type ObservedCluster = Pick<ClusterObserver, "view"> & {
  readonly boards: Pick<ClusterObserver["boards"], "rows" | "isReached">;
};

type Settings = Pick<BenchSettings, "bench" | "log" | "isInterrupted" | "bootWithinUs">;

/** Shorter waits for connections are normal, and not logged. */
const quietUs = 5_000_000;
const bootHint = "A first boot takes up to five minutes.";

/** The waits of one opened rack. On racks of other shapes, each ends at once. */
export class Readiness {
  readonly #settings: Settings;
  readonly #time: Time;
  /** Whether all boards that are online must reach each other's brokers: there is no trunk, and no separate broker. */
  readonly #isMesh: boolean;
  readonly #bootEndUs: number;

  constructor(settings: Settings, time: Time) {
    const { bench, bootWithinUs = 0 } = settings;
    this.#settings = settings;
    this.#time = time;
    this.#isMesh = bench.switches.length === 1 && bench.brokers.every(({ name, node }) => name !== node);
    this.#bootEndUs = time.nowUs() + (this.#isMesh && !canStayCut(bench) ? bootWithinUs : 0);
  }

  /** Repeats an attempt, which has its own timeout, while the boards may be booting. @throws its last error */
  async connect<Cluster>(attempt: () => Promise<Cluster>): Promise<Cluster> {
    for (let isFirst = true; ; isFirst = false) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof BenchFailure) || !this.#mayBeBooting()) throw error;
        if (isFirst) this.#settings.log(`${error.message}\nWaiting for the boards. ${bootHint} Ctrl-C stops.`);
        await this.#time.sleep(1_000_000);
      }
    }
  }

  /** Waits for the voters that no broker has seen yet. @throws {BenchFailure} if one has not started in time */
  async awaitBoot(cluster: ObservedCluster): Promise<void> {
    const absent = () => votersOf(cluster).flatMap(({ board, presence }) => (presence === "unknown" ? [board] : []));
    if (absent().length === 0 || !this.#mayBeBooting()) return;
    this.#settings.log(`Waiting for ${listed(absent())}. Check power and cables. ${bootHint} Ctrl-C stops.`);
    await waitUntil(() => absent().length === 0 || !this.#mayBeBooting(), Number.POSITIVE_INFINITY, this.#time);
    if (absent().length === 0) return;
    throw new BenchFailure(`${listed(absent())} did not answer. ${doctorAdvice()}`);
  }

  /** Waits until all voters that are online reach each other. @throws {BenchFailure} if two of them do not */
  async awaitConnections(cluster: ObservedCluster): Promise<void> {
    const { bench, log, isInterrupted } = this.#settings;
    const missing = () => missingConnection(bench, cluster);
    const isOver = () => isInterrupted?.() === true || missing() === null;
    if (!this.#isMesh || (await waitUntil(isOver, quietUs, this.#time))) return;
    log(`Waiting for the connection ${missing()}.`);
    if (await waitUntil(isOver, returnWithinUs(), this.#time)) return;
    throw new BenchFailure(
      `There is no connection ${missing()}, although both are online. Does its name resolve to its current address? ${doctorAdvice()}`,
    );
  }

  #mayBeBooting(): boolean {
    return this.#time.nowUs() < this.#bootEndUs && this.#settings.isInterrupted?.() !== true;
  }
}

/** Whether a device may still cut off a board after an earlier run. That board returns only once the cutters are opened. */
function canStayCut({ cutters, powerSources }: Bench): boolean {
  return powerSources.length > 0 || cutters.some(({ driver }) => driver === "switch" || driver.endsWith("relay"));
}

function votersOf(cluster: ObservedCluster): readonly BoardRow[] {
  const { voters } = cluster.view([]);
  return cluster.boards.rows().filter(({ board }) => voters.includes(board));
}

/** The first connection to an online voter's own broker that is down, as `from pi-1 to pi-2`. */
function missingConnection({ boards, brokers }: Bench, cluster: ObservedCluster): string | null {
  const inboxes = brokers.filter(({ name, node }) =>
    boards.some((board) => board.name === node && board.inbox === name),
  );
  // A returning board's broker can answer before its first status arrives.
  const serving = inboxes.filter(({ name }) => cluster.boards.isReached(name)).map(({ node }) => node);
  const online = votersOf(cluster).filter(
    (row) => row.failure === undefined && (row.brokers.length > 0 || serving.includes(row.board)),
  );
  for (const { name, node } of inboxes) {
    if (!online.some(({ board }) => board === node)) continue;
    if (!serving.includes(node)) return `from this machine to ${node}`;
    const apart = online.find((row) => !row.brokers.includes(name));
    if (apart !== undefined) return `from ${apart.board} to ${node}`;
  }
  return null;
}

function doctorAdvice(): string {
  return `"${benchCommand("doctor")}" looks for the reason.`;
}

/**
 * The carriers of the boards' ports, read from their flight recorders. Published events are not enough: the event of a lost
 * carrier is lost with the connections over that port, even if the board then connects over another link.
 */

import type { FlightRecord } from "../../device/transport/envelope.ts";
import type { Port } from "../../hardware/bench.ts";
import { readHappening } from "../experiment/analysis/flight-events.ts";
import type { BoardTable } from "./cluster/board-table.ts";
import type { ClusterObserver } from "./cluster/observer.ts";

/** What `Carriers` reads of a cluster. */
export type RecordingCluster = Pick<ClusterObserver, "flightOf" | "watch"> & {
  readonly boards: Pick<BoardTable, "rows">;
};

/** What has been read of one board's recorder. */
type Reading = {
  /** The latest record; `null` before the first one. */
  last: FlightRecord | null;
  /** Whether each interface has a carrier. Emptied at a gap in the records, as after a boot. */
  readonly interfaces: Map<string, boolean>;
};

const readEveryMs = 1_000;

/** Reads the boards that are online, until `close`. */
export class Carriers {
  readonly #cluster: RecordingCluster;
  readonly #readings = new Map<string, Reading>();
  /** The boards whose regular read has not ended. */
  readonly #polled = new Set<string>();
  readonly #timer = setInterval(() => this.#poll(), readEveryMs).unref();

  constructor(cluster: RecordingCluster) {
    this.#cluster = cluster;
    cluster.watch({
      record: (board, { boot, number }) => {
        const last = this.#readings.get(board)?.last ?? null;
        // A new data directory numbers its records from the start.
        if (last !== null && boot !== last.boot && number <= last.number) this.#readings.delete(board);
      },
    });
    this.#poll();
  }

  /** Whether a port has a carrier; `null` if no board has reported it. */
  at({ node, port }: Port): boolean | null {
    const row = this.#cluster.boards.rows().find(({ board }) => board === node);
    // A status covers all Ethernet ports, whatever the system calls them.
    if (row?.presence === "online" && row.status?.carrier === false) return false;
    return this.#readings.get(node)?.interfaces.get(port) ?? null;
  }

  /** Reads a board's new records, as far as it answers. */
  async read(board: string): Promise<void> {
    const reading = this.#readings.get(board) ?? { last: null, interfaces: new Map() };
    this.#readings.set(board, reading);
    for (const record of await this.#cluster.flightOf(board, reading.last?.number)) take(record, reading);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #poll(): void {
    for (const { board, presence } of this.#cluster.boards.rows()) {
      if (presence !== "online" || this.#polled.has(board)) continue;
      this.#polled.add(board);
      void this.read(board).finally(() => this.#polled.delete(board));
    }
  }
}

function take(record: FlightRecord, reading: Reading): void {
  const expected = (reading.last?.number ?? 0) + 1;
  // Two reads may overlap.
  if (record.number < expected) return;
  if (record.number > expected) reading.interfaces.clear();
  reading.last = record;
  const happening = readHappening(record.happening);
  if (happening?.kind === "carrier") reading.interfaces.set(happening.interface, happening.up);
}

/**
 * Measures a cluster with a large state: `node test/speed/state-size.ts --megabytes 10,100,1000`.
 *
 * For each size it starts boards, fills the state with values of 60 kB, and prints a line of JSON for each phase: filling,
 * overwriting, a killed board that starts again, and a board that starts again with an erased disk.
 */

import { parseArgs } from "node:util";
import { MemoryWatch } from "../../controller/base/child/memory.ts";
import { type LocalBench, startLocalBench } from "../../controller/bench/local/local-bench.ts";
import { until } from "../../controller/benchmark/contestant.ts";
import { type ConnectedClient, connect } from "../../device/mqtt/client.ts";
import type { BoardStatus } from "../../device/transport/envelope.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { parseBench } from "../../hardware/bench.ts";

const valueBytes = 60_000;
const recoveredWithinMs = 300_000;

const { values: options } = parseArgs({
  options: {
    megabytes: { type: "string", default: "10,100,1000" },
    boards: { type: "string", default: "5" },
    "in-flight": { type: "string", default: "32" },
  },
});
const inFlight = Number(options["in-flight"]);
async function measure(megabytes: number, boards: number): Promise<void> {
  const bench = parseBench(`name: state-size\ntiming: lan\nboards: ${boards}\n`, "state-size.yaml");
  const local = await startLocalBench({ bench, folder: null, forwarders: false, firstPort: null, logLevel: "error" });
  const brokers = local.brokers.map(({ url }) => url);
  const client = await connect({ cluster: bench.cluster, brokers, deadlineMs: 60_000, inFlightMax: inFlight });
  const watch = new StatusWatch(client);
  try {
    await until("a board leads", async () => watch.leader !== null);
    const keys = Math.ceil((megabytes * 1_000_000) / valueBytes);
    const phase = async (name: string, run: (writer: Writer) => Promise<void>): Promise<void> => {
      const figures = await observe(local, client, watch, keys, run);
      process.stdout.write(`${JSON.stringify({ megabytes, phase: name, ...figures })}\n`);
    };
    await phase("fill", (writer) => writer.untilWritten(keys));
    await phase("overwrite", () => sleep(10_000));
    await phase("kill and start", async () => {
      const board = watch.anyFollower();
      await local.machines.kill(board);
      await sleep(2_000);
      await local.machines.start(board);
      await until(`${board} has caught up`, async () => watch.hasCaughtUp(board), recoveredWithinMs);
    });
    await phase("erase and start", async () => {
      const board = watch.anyFollower();
      await local.machines.powerOff(board);
      await local.machines.order({ kind: "eraseCard", board });
      await local.machines.start(board);
      await until(`${board} has caught up`, async () => watch.hasCaughtUp(board), recoveredWithinMs);
    });
  } finally {
    await client.close();
    await local.close();
  }
}

/** Writes while `run` does something to the cluster, and measures both. */
async function observe(
  local: LocalBench,
  client: ConnectedClient,
  watch: StatusWatch,
  keys: number,
  run: (writer: Writer) => Promise<void>,
): Promise<object> {
  const memory = new MemoryWatch(
    () => new Map(local.machines.boards.flatMap(({ name, pid }) => (pid === null ? [] : [[name, pid]]))),
  );
  const termBefore = watch.term;
  const writer = new Writer(client, keys);
  const startMs = performance.now();
  try {
    await run(writer);
  } finally {
    await writer.stop();
  }
  const seconds = (performance.now() - startMs) / 1_000;
  return {
    seconds: Math.round(seconds * 10) / 10,
    writesPerSecond: Math.round(writer.written / seconds),
    p99WriteMs: Math.round(writer.timeMsAt(0.99)),
    slowestWriteMs: Math.round(writer.timeMsAt(1)),
    failedWrites: writer.failed,
    elections: watch.term - termBefore,
    memoryOfABoardMb: Math.round((memory.stop() ?? 0) / 1_000_000),
  };
}

/** Writes to one key after another, several writes at a time. */
class Writer {
  written = 0;
  failed = 0;
  readonly #timesMs: number[] = [];
  readonly #client: ConnectedClient;
  readonly #keys: number;
  readonly #lanes: readonly Promise<void>[];
  #isStopped = false;
  #next = 0;

  constructor(client: ConnectedClient, keys: number) {
    this.#client = client;
    this.#keys = keys;
    this.#lanes = Array.from({ length: inFlight }, () => this.#write());
  }

  async untilWritten(count: number): Promise<void> {
    while (this.written < count) await sleep(20);
  }

  /** How long the slowest write in this share of all writes took. */
  timeMsAt(share: number): number {
    const sorted = this.#timesMs.toSorted((one, other) => one - other);
    return sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#lanes);
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) {
      const number = this.#next;
      this.#next += 1;
      const startMs = performance.now();
      try {
        await this.#client.write(`key-${number % this.#keys}`, `${number} `.padEnd(valueBytes, "abcdefgh"));
        this.written += 1;
      } catch {
        this.failed += 1;
      }
      this.#timesMs.push(performance.now() - startMs);
    }
  }
}

/** The last status of each board. */
class StatusWatch {
  readonly #statuses = new Map<string, BoardStatus>();

  constructor(client: ConnectedClient) {
    client.onStatus(({ from, online, status }) => {
      if (online && status !== null) this.#statuses.set(from, status);
      else this.#statuses.delete(from);
    });
  }

  /** The highest term of any board. */
  get term(): number {
    return Math.max(0, ...Array.from(this.#statuses.values(), ({ term }) => term));
  }

  get leader(): BoardStatus | null {
    return [...this.#statuses.values()].find(({ role, term }) => role === "leader" && term === this.term) ?? null;
  }

  anyFollower(): string {
    const follower = [...this.#statuses.values()].find(({ role }) => role === "follower");
    if (follower === undefined) throw new Error("There is no follower.");
    return boardOf(follower.member);
  }

  /** Whether a board votes and has applied nearly all that is committed. Boards report every second. */
  hasCaughtUp(board: string): boolean {
    const { leader } = this;
    const own = this.#statuses.get(board);
    if (leader === null || own?.role !== "follower" || !leader.voters.includes(own.member)) return false;
    return own.appliedIndex >= leader.commitIndex - 500;
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

for (const megabytes of options.megabytes.split(",").map(Number)) await measure(megabytes, Number(options.boards));

/** Three boards as processes of this machine, with their brokers and default settings. */

import { setTimeout as pause } from "node:timers/promises";
import { type ConnectedClient, connect } from "../../device/mqtt/client.ts";
import type { BoardStatus } from "../../device/transport/envelope.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { controllerNode, parseBench } from "../../hardware/bench.ts";
import type { Replication } from "../../hardware/model.ts";
import { BenchFailure } from "../base/bench.ts";
import { askStatus } from "../bench/cluster/questions.ts";
import { type LocalBench, startLocalBench } from "../bench/local/local-bench.ts";
import { type NeededProtocols, servedProtocols, withProtocols } from "../bench/protocol-ports.ts";
import type { Layout } from "./choices.ts";
import { type Contestant, type Fault, type FaultName, type Protocol, until } from "./contestant.ts";
import type { LoadTarget } from "./load/load-client.ts";
import { LoadProcess } from "./load/load-process.ts";
import { monotonicUs } from "./load/orders.ts";

/** The settings of the cluster and its clients. */
export type AdriftSettings = {
  readonly version: string;
  readonly layout: Layout;
  readonly replication: Replication;
  /** The protocol of the load process. */
  readonly protocol: Protocol;
  /** Whether cables can be cut. Each adds a hop. */
  readonly cables: boolean;
  /** The file for the clients' history; `null` for none. */
  readonly historyFile: string | null;
  readonly inFlightMax: number;
};

/** Enough to connect and subscribe to all brokers. */
const subscribeMs = 500;

const benches: { readonly [Each in Layout]: string } = {
  "one-broker": "boards: 3",
  "inbox-per-board": `boards: 3
brokers: [{ name: inbox-1, board: pi-1 }, { name: inbox-2, board: pi-2 }, { name: inbox-3, board: pi-3 }]`,
};

/** Starts three boards that serve these protocols. With `cables`, forwarders take the place of cables. */
export function startBoards(
  layout: Layout,
  protocols: NeededProtocols,
  cables: boolean,
  replication: Replication = "push",
): Promise<LocalBench> {
  const bench = parseBench(`name: speed\ntiming: lan\n${benches[layout]}\n`, `${layout}.yaml`);
  return startLocalBench({
    bench: { ...withProtocols(bench, protocols), raft: { replication } },
    folder: null,
    forwarders: cables,
    firstPort: null,
    logLevel: "error",
  });
}

/** Starts the boards, waits for a leader, and connects a load process. */
export async function startAdrift(settings: AdriftSettings): Promise<Contestant> {
  const { layout, protocol, cables, replication } = settings;
  const local = await startBoards(layout, protocol === "mqtt" ? {} : { [protocol]: {} }, cables, replication);
  let watch: StatusWatch | null = null;
  let load: LoadProcess | null = null;

  async function close(): Promise<void> {
    await load?.kill();
    await watch?.close();
    await local.close();
  }

  try {
    const boards = await StatusWatch.begin(local);
    watch = boards;
    const target = await targetOf(local, await boards.leader(), settings);
    load = await LoadProcess.start(target, settings.historyFile);
    return {
      name: `adrift ${settings.version}, ${layout}${replication === "pull" ? ", pull" : ""}`,
      load,
      target,
      folder: local.folder,
      local,
      members: () => pidsOf(local),
      restart: () => restart(local, boards),
      messageRate: (forMs) => messageRate(local, forMs),
      faults: settings.cables
        ? { cut: () => causeFault("cut", local, boards) }
        : { kill: () => causeFault("kill", local, boards) },
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Over ZooKeeper's protocol, clients begin with a follower, as they do at ZooKeeper. */
async function targetOf(
  { bench, brokers, addressesFor }: LocalBench,
  leader: string,
  { protocol, inFlightMax }: AdriftSettings,
): Promise<LoadTarget> {
  const served = servedProtocols(bench).find(({ name }) => name === protocol);
  if (served === undefined) {
    return { kind: "adrift", cluster: bench.cluster, brokers: brokers.map(({ url }) => url), inFlightMax };
  }
  const followersFirst = (await addressesFor(served, controllerNode)).toSorted(
    (one, other) => Number(one.board === leader) - Number(other.board === leader),
  );
  return { kind: "zookeeper", endpoints: followersFirst.map(({ host, port }) => `${host}:${port}`) };
}

/** The process ids of the running boards, by name. */
export function pidsOf(local: LocalBench): ReadonlyMap<string, number> {
  return new Map(local.machines.boards.flatMap(({ name, pid }) => (pid === null ? [] : [[name, pid]])));
}

/** Counts with a connection of its own, since a subscriber slows the broker down. */
async function messageRate({ bench, brokers }: LocalBench, forMs: number): Promise<number> {
  const client = await connect({ cluster: bench.cluster, brokers: brokers.map(({ url }) => url) });
  try {
    let messages = 0;
    client.onPeerMessage(() => {
      messages += 1;
    });
    await pause(subscribeMs);
    const [before, beganMs] = [messages, performance.now()];
    await pause(forMs);
    return (1_000 * (messages - before)) / (performance.now() - beganMs);
  } finally {
    await client.close();
  }
}

async function causeFault(fault: FaultName, local: LocalBench, boards: StatusWatch): Promise<Fault> {
  const board = await boards.leader();
  const atUs = monotonicUs();
  // On this bench, a board's cable has the board's name.
  if (fault === "cut") local.cabling.cut(board, "both", null);
  else await local.machines.kill(board);
  return {
    atUs,
    async repair() {
      if (fault === "cut") local.cabling.heal(board);
      else await local.machines.start(board);
      await until(`${board} has caught up`, () => boards.hasCaughtUp(board));
    },
  };
}

/** Restarts all boards with their data. Returns the time from their start until one reports that it leads. */
async function restart(local: LocalBench, boards: StatusWatch): Promise<number> {
  const names = local.bench.boards.map(({ name }) => name);
  await Promise.all(names.map((board) => local.machines.kill(board)));
  boards.forget();
  const beganUs = monotonicUs();
  const starts = names.map((board) => local.machines.start(board));
  await boards.leader();
  const tookUs = monotonicUs() - beganUs;
  await Promise.all(starts);
  return tookUs;
}

/** Clients write continuously, so a board counts as caught up if it is at most this number of entries behind. */
const behindMax = 1_000;
const answerMsMax = 1_000;

/** Follows the boards' statuses. */
class StatusWatch {
  readonly #client: ConnectedClient;
  #leader: { readonly board: string; readonly term: number } | null = null;
  #waiting: ((board: string) => void)[] = [];

  static async begin({ bench, brokers }: LocalBench): Promise<StatusWatch> {
    const urls = brokers.map(({ url }) => url);
    return new StatusWatch(await connect({ cluster: bench.cluster, brokers: urls, deadlineMs: answerMsMax }));
  }

  private constructor(client: ConnectedClient) {
    this.#client = client;
    client.onStatus(({ online, status }) => {
      if (online && status !== null) this.#take(status);
    });
  }

  /** Returns the leader. Waits until a board reports that it leads. */
  async leader(): Promise<string> {
    if (this.#leader !== null) return this.#leader.board;
    return await new Promise((resolve, reject) => {
      const problem = "No board reported that it leads within 20 s. Measure again when the machine is idle.";
      const timer = setTimeout(() => reject(new BenchFailure(problem)), 20_000);
      this.#waiting.push((board) => {
        clearTimeout(timer);
        resolve(board);
      });
    });
  }

  /** Forgets the leader until the next status. */
  forget(): void {
    this.#leader = null;
  }

  async hasCaughtUp(board: string): Promise<boolean> {
    const leader = this.#leader?.board ?? null;
    if (leader === null || leader === board) return false;
    const [leading, own] = await Promise.all([askStatus(this.#client, leader), askStatus(this.#client, board)]);
    if (leading?.role !== "leader" || own?.role !== "follower") return false;
    return own.term === leading.term && own.appliedIndex >= leading.commitIndex - behindMax;
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  #take({ role, term, member }: BoardStatus): void {
    if (role !== "leader" || term < (this.#leader?.term ?? 0)) return;
    const board = boardOf(member);
    this.#leader = { board, term };
    for (const resolve of this.#waiting.splice(0)) resolve(board);
  }
}

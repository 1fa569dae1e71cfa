/** The simulator at the pace of a clock, behind the interface of benches in real time. */

import { replicaOptionsOf } from "../../device/board/configuration/replica-options.ts";
import type { CallOutcome } from "../../device/client/client.ts";
import { keyValueCall } from "../../device/client/key-value-call.ts";
import type { BoardStatus } from "../../device/transport/envelope.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import type { Bench } from "../../hardware/bench.ts";
import type { Replication } from "../../hardware/model.ts";
import type { SimBoard } from "../../sim/cluster/sim-board.ts";
import { World } from "../../sim/cluster/world.ts";
import type { WorldEvent } from "../../sim/cluster/world-settings.ts";
import { simServices } from "../../sim/services/services.ts";
import type { BenchWatcher, ExperimentBench, Query, ShownBench } from "../base/bench.ts";
import type { Experiment } from "../experiment/model.ts";
import { replicationOf } from "../experiment/replication.ts";
import { carryOut, viewOf } from "../experiment/simulated-bench.ts";
import type { Time } from "./time.ts";

const stepUs = 10_000;
/** After a longer stall, such as a laptop's sleep, the simulator does not catch up. */
const stepUsMax = 1_000_000;

/** Starts the boards. The experiment gives the settings of Raft and of the clients. */
export function simulateInRealTime(
  bench: Bench,
  { raft, workload }: Experiment,
  { seed, time }: { readonly seed: number; readonly time: Time },
): ShownBench & Pick<ExperimentBench, "close"> {
  const watchers: Partial<BenchWatcher>[] = [];
  const cut = new Set<string>();
  const sentUs = new WeakMap<PeerMessage, number>();
  let records = 0;
  let isClosed = false;

  function onEvent(happened: WorldEvent): void {
    if (happened.kind !== "board") return;
    const { atUs, board, event } = happened;
    records += 1;
    const happening = { kind: "replica", event: JSON.parse(JSON.stringify(event)) } as const;
    const record = { number: records, boot: 1, wallUs: time.wallUs(), monotonicUs: atUs, happening };
    for (const watcher of watchers) watcher.record?.(board, record);
  }

  function onFlightEnd(message: PeerMessage, fate: "arrived" | "lost"): void {
    const flightUs = world.nowUs - (sentUs.get(message) ?? world.nowUs);
    for (const watcher of watchers) watcher.message?.(message, { flightUs, fate });
  }

  const world = new World({
    bench,
    seed,
    workload,
    onEvent,
    services: simServices,
    replica: replicaOptionsOf({ ...bench, raft: { ...bench.raft, ...raft }, rejoinAfterDamage: true }),
    watch: {
      sent: (message) => sentUs.set(message, world.nowUs),
      arrived: (message) => onFlightEnd(message, "arrived"),
      stopped: (message) => onFlightEnd(message, "lost"),
      lost: (message) => onFlightEnd(message, "lost"),
    },
  });

  async function keepPace(): Promise<void> {
    for (let lastUs = time.nowUs(); !isClosed;) {
      await time.sleep(stepUs);
      const passedUs = time.nowUs() - lastUs;
      lastUs += passedUs;
      world.runUntil(world.nowUs + Math.min(passedUs, stepUsMax));
      for (const [board, status] of world.boards.flatMap((each) => statusOf(each, replicationOf({ raft }, bench)))) {
        for (const watcher of watchers) watcher.status?.(board, status);
      }
    }
  }

  world.powerOn();
  void keepPace();
  return {
    kind: "simulated",
    bench,
    deaths: [],
    pulledByHand: [],
    carryOut(action) {
      carryOut(world, action, { sparesQuorum: false });
      if (action.kind === "cut") cut.add(action.cable);
      else if (action.kind === "heal") cut.delete(action.cable);
      return Promise.resolve(null);
    },
    view: () => viewOf(world),
    query: (query) => Promise.resolve(queryLeader(world, query)),
    connectClient(name) {
      const client = world.clients.find((each) => each.name === name) ?? world.spareClient;
      return Promise.resolve({
        perform: (operation) =>
          new Promise<CallOutcome>((resolve) => client.submit(keyValueCall(operation, workload.readMode), resolve)),
        close: () => Promise.resolve(),
      });
    },
    watch: (watcher) => void watchers.push(watcher),
    observeCable: (name) => (cut.has(name) ? "cut" : "whole"),
    close() {
      isClosed = true;
      return Promise.resolve({ leftovers: [] });
    },
  };
}

/** The name and status of a board that runs; nothing for others. */
export function statusOf(
  { name, replica, state }: SimBoard,
  replication: Replication,
): readonly [string, BoardStatus][] {
  const raft = replica?.raft;
  if (replica === null || raft === undefined || raft === null || state !== "running") return [];
  const { voters, learners } = raft.configuration;
  return [[name, { ...replica.status, voters, learners, replication, version: "0", carrier: null }]];
}

/** Reads the leader's machines without any message, so that watching a simulation does not change it. */
export function queryLeader(world: World, { machine, query }: Query): CallOutcome {
  const { leader } = viewOf(world);
  const answer = world.boards.find(({ name }) => name === leader)?.replica?.machines?.query(machine, query);
  return answer?.ok
    ? { type: "ok", result: answer.value }
    : { type: "fail", error: answer?.error ?? "No board leads." };
}

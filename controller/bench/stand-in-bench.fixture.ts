/** A fake real bench: a simulated world behind the interface of real benches, in virtual time. */

import { replicaOptionsOf } from "../../device/board/configuration/replica-options.ts";
import type { Bench } from "../../hardware/bench.ts";
import { World } from "../../sim/cluster/world.ts";
import type { WorldEvent } from "../../sim/cluster/world-settings.ts";
import { simServices } from "../../sim/services/services.ts";
import type { BenchWatcher, BoardRecord, Death, ExperimentBench } from "../base/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import type { Experiment } from "../experiment/model.ts";
import { replicationOf } from "../experiment/replication.ts";
import { carryOut, viewOf } from "../experiment/simulated-bench.ts";
import { queryLeader, statusOf } from "./simulated.ts";
import type { Time } from "./time.ts";

export type StandIn = {
  readonly bench: ExperimentBench;
  readonly time: Time;
  readonly world: World;
  /** The deaths that the bench reports. */
  readonly deaths: Death[];
  /** Advances virtual time until the promise settles. */
  passUntilSettled<Value>(promise: Promise<Value>): Promise<Value>;
};

/** The wall clock when the world begins. */
const wallZeroUs = 1_700_000_000_000_000;
/** The step of virtual time, and the time that the bench takes for an action. */
const stepUs = 2_000;
const actionUs = 7_000;

/** @param reject throws for actions that must fail. */
export function createStandIn(
  experiment: Experiment,
  bench: Bench,
  reject: (action: BenchAction) => void = () => undefined,
): StandIn {
  const records: BoardRecord[] = [];
  const deaths: Death[] = [];
  const watchers: Partial<BenchWatcher>[] = [];
  const cut = new Set<string>();
  const record = (event: WorldEvent): void => {
    if (event.kind !== "board") return;
    const { atUs, board } = event;
    const happening = { kind: "replica", event: JSON.parse(JSON.stringify(event.event)) } as const;
    const number = records.length + 1;
    const entry = { number, boot: 1, wallUs: wallZeroUs + atUs, monotonicUs: atUs, happening };
    records.push({ board, record: entry });
    for (const watcher of watchers) watcher.record?.(board, entry);
  };
  const world = new World({
    bench,
    seed: 1,
    services: simServices,
    replica: replicaOptionsOf({ ...bench, raft: { ...bench.raft, ...experiment.raft }, rejoinAfterDamage: true }),
    workload: experiment.workload,
    onEvent: record,
    watch: { arrived: (message) => watchers.map((watcher) => watcher.message?.(message)) },
  });
  const sleepers: { readonly atUs: number; wake(): void }[] = [];
  const time: Time = {
    nowUs: () => world.nowUs,
    wallUs: () => wallZeroUs + world.nowUs,
    sleep: (us) => new Promise((resolve) => sleepers.push({ atUs: world.nowUs + us, wake: resolve })),
  };
  world.powerOn();

  return {
    world,
    deaths,
    time,
    bench: {
      kind: "local",
      bench,
      async carryOut(action) {
        reject(action);
        carryOut(world, action, { sparesQuorum: false });
        if (action.kind === "cut") cut.add(action.cable);
        else if (action.kind === "heal") cut.delete(action.cable);
        await time.sleep(actionUs);
        return null;
      },
      view: () => viewOf(world),
      query: (query) => Promise.resolve(queryLeader(world, query)),
      connectClient: (name) =>
        Promise.resolve({
          perform: (operation) =>
            new Promise((resolve) => {
              const client = world.clients.find((each) => each.name === name) ?? world.spareClient;
              client.begin(operation, resolve);
            }),
          close: () => Promise.resolve(),
        }),
      connectBeside: (_board, name) =>
        Promise.resolve({
          submit: (call) =>
            new Promise((resolve) => {
              world.clients.find((each) => each.name === name)?.submit(call, resolve);
            }),
          close: () => Promise.resolve(),
        }),
      accessTo: () => Promise.reject(new Error("A stand-in has no sockets.")),
      statuses: () =>
        Promise.resolve(new Map(world.boards.flatMap((each) => statusOf(each, replicationOf(experiment, bench))))),
      // As on real benches, records can be duplicated and out of order.
      flightRecords: () => Promise.resolve([...records.slice(0, 20), ...records.toReversed()]),
      watch(watcher) {
        watchers.push(watcher);
        for (const board of world.boards)
          for (const [name, status] of statusOf(board, replicationOf(experiment, bench)))
            watcher.status?.(name, status);
      },
      deaths,
      observeCable: (name) => (cut.has(name) ? "cut" : "whole"),
      pulledByHand: [],
      close: () => Promise.resolve({ leftovers: [] }),
    },
    async passUntilSettled(promise) {
      let isSettled = false;
      const settled = promise.finally(() => {
        isSettled = true;
      });
      settled.catch(() => undefined);
      for (;;) {
        // Lets all callbacks run first.
        await new Promise((resolve) => setImmediate(resolve));
        if (isSettled) return settled;
        world.runUntil(world.nowUs + stepUs);
        for (const due of sleepers.filter(({ atUs }) => atUs <= world.nowUs)) {
          sleepers.splice(sleepers.indexOf(due), 1);
          due.wake();
        }
      }
    },
  };
}

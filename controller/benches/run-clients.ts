/** All clients of a run in real time. */

import { holderAmong } from "../../sim/services/coordination/applications/applications.ts";
import { boardOfClient } from "../../sim/services/coordination/applications/settings.ts";
import {
  type BenchClient,
  BenchFailure,
  type CallingClient,
  type ClusterView,
  type ExperimentBench,
  type ExperimentWorkload,
} from "../bench.ts";
import type { BenchAction } from "../bench-action.ts";
import { WorkingApplication, type WorkingApplicationSettings } from "./working-application.ts";
import { type RunClient, WorkingClient } from "./working-client.ts";

/** The clients, and what the bench needs to know about them. */
export type RunClients = {
  readonly all: readonly RunClient[];
  /** Adds the holder of the clients' lock, if there is one. */
  addHolder(view: ClusterView): ClusterView;
  /** Call before each action on the bench, which may affect the machine of a client. */
  machineChanged(action: BenchAction): void;
  close(): Promise<unknown>;
};

export const noClients: RunClients = {
  all: [],
  addHolder: (view) => view,
  machineChanged: () => undefined,
  close: () => Promise.resolve(),
};

type Records = Pick<WorkingApplicationSettings, "time" | "random" | "record" | "note">;

/** Connects the clients of a workload. */
export async function connectClients(
  bench: ExperimentBench,
  workload: ExperimentWorkload,
  records: Records,
): Promise<RunClients> {
  const names = Array.from({ length: workload.clients }, (_, index) => `c${index + 1}`);
  if (workload.application !== undefined) return connectApplications(names, bench, workload, records);
  const connected = await allOrNone(names.map((name) => bench.connectClient(name, workload)));
  return {
    ...noClients,
    all: connected.map((client, index) => {
      const name = names[index] ?? "";
      return new WorkingClient({ ...records, name, client, workload, random: records.random.fork(name) });
    }),
    close: () => Promise.all(connected.map((client) => client.close())),
  };
}

/** Each client runs beside a board. */
async function connectApplications(
  names: readonly string[],
  bench: ExperimentBench,
  workload: ExperimentWorkload,
  records: Records,
): Promise<RunClients> {
  const { application, operationsPerSecond } = workload;
  const { connectBeside } = bench;
  if (application === undefined || connectBeside === undefined) {
    throw new BenchFailure(`On a ${bench.kind} bench, no client can run beside a board.`);
  }
  const boards = names.map((_, index) => boardOfClient(bench.bench, index));
  const connected = await allOrNone(names.map((name, index) => connectBeside(boards[index] ?? "", name, workload)));
  const all = connected.map((client, index) => {
    const [name = "", board = ""] = [names[index], boards[index]];
    const random = records.random.fork(name);
    return new WorkingApplication({ ...records, name, board, client, application, operationsPerSecond, random });
  });
  return {
    all,
    addHolder(view) {
      const holder = holderAmong(all.map((client) => client.application));
      return holder === null ? view : { ...view, holder };
    },
    machineChanged: (action) => {
      for (const client of all) client.machineChanged(action);
    },
    close: () => Promise.all(connected.map((client) => client.close())),
  };
}

/** Waits until all clients are connected. Closes them if one cannot connect: they would keep this process alive. */
async function allOrNone<Client extends CallingClient | BenchClient>(
  connecting: readonly Promise<Client>[],
): Promise<readonly Client[]> {
  const ends = await Promise.allSettled(connecting);
  const connected = ends.flatMap((end) => (end.status === "fulfilled" ? [end.value] : []));
  const failed = ends.find((end) => end.status === "rejected");
  if (failed === undefined) return connected;
  await Promise.all(connected.map((client) => client.close()));
  throw failed.reason;
}

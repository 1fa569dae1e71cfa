/** All clients of a run in real time. */

import { randomBytes } from "node:crypto";
import type { Random } from "../../device/random.ts";
import { boardOfClient, boardsFrom, type ClientPlace, type ServiceClient } from "../../sim/services/client.ts";
import type { ApplicationNote } from "../../sim/services/coordination/applications/application.ts";
import { BenchFailure, type ExperimentBench, type ExperimentWorkload } from "../bench.ts";
import type { BenchAction } from "../bench-action.ts";
import { isBesideBoards } from "../experiment/feasibility/problems.ts";
import { serviceOf } from "../services/service.ts";
import { type AnyService, type ServiceEvent, services } from "../services/services.ts";
import { SocketClient } from "./socket-client.ts";
import { type Time, waitUntil } from "./time.ts";
import { WorkingApplication } from "./working-application.ts";
import { WorkingClient } from "./working-client.ts";

/** The clients, and what the bench needs to know about them. */
export type RunClients = {
  readonly all: readonly ServiceClient[];
  /** Call before each action on the bench, which may affect the machine of a client. */
  machineChanged?(action: BenchAction): void;
  close(): Promise<unknown>;
};

export const noClients: RunClients = { all: [], close: () => Promise.resolve() };

type Records = {
  readonly time: Time;
  readonly random: Random;
  readonly record: ClientPlace["record"];
  readonly note: (event: ServiceEvent | ApplicationNote) => void;
};

/** How long clients may take to remove their data from a rack. If they fail it stays, which does no harm. */
const removalWithinUs = 5_000_000;

/** Connects the clients of a workload. */
export async function connectClients(
  bench: ExperimentBench,
  workload: ExperimentWorkload,
  records: Records,
): Promise<RunClients> {
  const places = Array.from({ length: workload.clients }, (_, index) => {
    const name = `c${index + 1}`;
    return { ...records, name, index, board: boardOfClient(bench.bench, index), random: records.random.fork(name) };
  });
  const service = serviceOf(services, workload);
  if (service !== undefined && workload.settings !== undefined) return connectToPorts(places, bench, workload, service);
  if (workload.application !== undefined) return connectApplications(places, bench, workload);
  const connected = await allOrNone(places, ({ name }) => bench.connectClient(name, workload));
  return {
    all: connected.map((place) => new WorkingClient({ ...place, workload })),
    close: () => Promise.all(connected.map(({ client }) => client.close())),
  };
}

/** A client's name and records, and the board beside which it may run. */
type Place = Records & { readonly name: string; readonly index: number; readonly board: string };

async function connectToPorts(
  places: readonly Place[],
  bench: ExperimentBench,
  { settings, ...workload }: ExperimentWorkload,
  service: AnyService,
): Promise<RunClients> {
  // A history must begin with absent keys, and a rack keeps its state from run to run.
  const prefix = bench.kind === "rack" ? `run-${randomBytes(6).toString("hex")}-` : "";
  const connected = await allOrNone(places, async (place) => {
    const access = await bench.accessTo(
      service.protocol,
      isBesideBoards(workload, bench.kind) ? place.board : undefined,
    );
    const boards = boardsFrom(bench.bench, place.board);
    return new SocketClient(access, (sockets) =>
      service.createClient({ ...workload, settings }, { ...place, ...sockets, boards, prefix }),
    );
  });
  const removeAndClose = async ({ client, time }: (typeof connected)[number]): Promise<void> => {
    if (prefix !== "") {
      client.removeData();
      await waitUntil(() => client.isQuiet, removalWithinUs, time);
    }
    client.close();
  };
  return { all: connected.map(({ client }) => client), close: () => Promise.all(connected.map(removeAndClose)) };
}

/** Each client runs beside a board. */
async function connectApplications(
  places: readonly Place[],
  { kind, connectBeside }: ExperimentBench,
  workload: ExperimentWorkload,
): Promise<RunClients> {
  const { application, operationsPerSecond } = workload;
  if (application === undefined || connectBeside === undefined) {
    throw new BenchFailure(`On a ${kind} bench, no client can run beside a board.`);
  }
  const connected = await allOrNone(places, ({ board, name }) => connectBeside(board, name, workload));
  const all = connected.map((place) => new WorkingApplication({ ...place, application, operationsPerSecond }));
  return {
    all,
    machineChanged: (action) => {
      for (const client of all) client.machineChanged(action);
    },
    close: () => Promise.all(connected.map(({ client }) => client.close())),
  };
}

/** Connects a client at each place. Closes them if one cannot connect: they would keep this process alive. */
async function allOrNone<Client extends { close(): unknown }>(
  places: readonly Place[],
  connect: (place: Place) => Promise<Client>,
): Promise<readonly (Place & { readonly client: Client })[]> {
  const ends = await Promise.allSettled(places.map(async (place) => ({ ...place, client: await connect(place) })));
  const connected = ends.flatMap((end) => (end.status === "fulfilled" ? [end.value] : []));
  const failed = ends.find((end) => end.status === "rejected");
  if (failed === undefined) return connected;
  await Promise.all(connected.map(({ client }) => client.close()));
  throw failed.reason;
}

/** All clients of a run in real time. */

import { randomBytes } from "node:crypto";
import { boardOfClient, boardsFrom } from "../../../sim/services/client.ts";
import { BenchFailure, type ExperimentBench, type ExperimentWorkload } from "../../base/bench.ts";
import { UserError } from "../../base/shell.ts";
import { isBesideBoards } from "../../experiment/feasibility/problems.ts";
import type { Experiment } from "../../experiment/model.ts";
import { waitUntil } from "../time.ts";
import { type ClientRecords, ClientsOnBoards } from "./clients-on-boards.ts";
import { type ClientIdentity, createClient, type RealClient, randomOf } from "./create-client.ts";
import { WorkingClient } from "./working-client.ts";

/** The clients, and where they run. */
export type RunClients = {
  readonly all: readonly RealClient[];
  /** Begins the names of the clients' data. */
  readonly prefix: string;
  readonly areBesideBoards: boolean;
  /** `null` if they run in this process. */
  readonly onBoards: Pick<ClientsOnBoards, "catchUp" | "loss"> | null;
  close(): Promise<unknown>;
};

export const noClients: RunClients = {
  all: [],
  prefix: "",
  areBesideBoards: false,
  onBoards: null,
  close: () => Promise.resolve(),
};

/** The run's seed, and where its records and warnings go. */
export type ClientSettings = ClientRecords & { readonly seed: number; warn(sentence: string): void };

/** How long clients may take to remove their data from a rack. If they fail it stays, which does no harm. */
const removalWithinUs = 5_000_000;

/** Connects the clients of an experiment. */
export async function connectClients(
  bench: ExperimentBench,
  experiment: Pick<Experiment, "workload" | "faults">,
  settings: ClientSettings,
): Promise<RunClients> {
  const { workload } = experiment;
  // A history must begin with absent keys, and a rack keeps its state from run to run.
  const prefix = bench.kind === "rack" ? `run-${randomBytes(6).toString("hex")}-` : "";
  const identities = Array.from({ length: workload.clients }, (_, index) => {
    const board = boardOfClient(bench.bench, index);
    return { name: `c${index + 1}`, index, board, boards: boardsFrom(bench.bench, board), prefix, seed: settings.seed };
  });
  const wantsBoards = isBesideBoards(experiment, bench.kind);
  const needsAgents = wantsBoards && bench.kind === "rack";
  const onBoards = needsAgents ? await startOnBoards(bench, workload, identities, settings) : null;
  const areBesideBoards = needsAgents ? onBoards !== null : wantsBoards;
  const all =
    onBoards?.all ??
    (await allOrNone(identities.map((identity) => connectHere(bench, workload, identity, areBesideBoards, settings))));
  async function close(): Promise<void> {
    const removing = prefix === "" ? [] : all.filter(({ removeData }) => removeData !== undefined);
    for (const client of removing) client.removeData?.();
    await waitUntil(() => removing.every(({ isQuiet }) => isQuiet), removalWithinUs, settings.time);
    await Promise.all([...all.map((client) => client.close()), onBoards?.close()]);
  }
  return { all, prefix, areBesideBoards, onBoards, close };
}

/** `null` if that fails, and the workload also runs on the controller. */
async function startOnBoards(
  bench: ExperimentBench,
  workload: ExperimentWorkload,
  identities: readonly ClientIdentity[],
  settings: ClientSettings,
): Promise<ClientsOnBoards | null> {
  try {
    return await ClientsOnBoards.start(bench, workload, identities, settings);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const failure = `The clients cannot run beside the boards. ${error.message}`;
    if (workload.besideBoards === true) throw new BenchFailure(failure, { cause: error });
    settings.warn(
      `${failure}\nSo they run on this machine, and none reaches a board whose cable is cut: such a board loses no write.`,
    );
    return null;
  }
}

/** Connects a client in this process. Beside a board, it uses that board's cables. */
async function connectHere(
  bench: ExperimentBench,
  workload: ExperimentWorkload,
  identity: ClientIdentity,
  isBeside: boolean,
  { time, record, note }: ClientRecords,
): Promise<RealClient> {
  const { name, board } = identity;
  const failure = () => new BenchFailure(`On a ${bench.kind} bench, no client can run beside a board.`);
  const created = await createClient(workload, identity, {
    time,
    record: (event) => record(event, time.nowUs()),
    note: (event) => note(event, time.nowUs()),
    deliver: (input) => input(),
    accessTo: (protocol) => bench.accessTo(protocol, isBeside ? board : undefined),
    connect: () => bench.connectBeside?.(board, name, workload) ?? Promise.reject(failure()),
  });
  if (created !== null) return created;
  const client = await bench.connectClient(name, workload);
  const place = { name, time, random: randomOf(identity), client, workload };
  return new WorkingClient({ ...place, record: (event) => record(event, time.nowUs()) });
}

/** Closes the clients if one cannot connect: they would keep this process alive. */
async function allOrNone(connecting: readonly Promise<RealClient>[]): Promise<readonly RealClient[]> {
  const ends = await Promise.allSettled(connecting);
  const connected = ends.flatMap((end) => (end.status === "fulfilled" ? [end.value] : []));
  const failed = ends.find((end) => end.status === "rejected");
  if (failed === undefined) return connected;
  await Promise.all(connected.map((client) => client.close()));
  throw failed.reason;
}

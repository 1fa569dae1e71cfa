/** Creates a client that may run beside a board: one of a service's port, or of an application. */

import { createRandom, type Random } from "../../../device/random.ts";
import type { ClientPlace, ServiceClient } from "../../../sim/services/client.ts";
import type { ApplicationNote } from "../../../sim/services/coordination/applications/application.ts";
import type { CallingClient, ExperimentWorkload, PortAccess } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import { serviceOf } from "../../experiment/services/service.ts";
import { type ServiceEvent, services } from "../../experiment/services/services.ts";
import type { Time } from "../time.ts";
import { type CreateClient, SocketClient } from "./socket-client.ts";
import { WorkingApplication } from "./working-application.ts";

/** A client of a run in real time. */
export type RealClient = ServiceClient & {
  /** Call before each action on the bench, which may affect the client's machine. */
  machineChanged?(action: BenchAction): void;
  close(): unknown;
};

/** Which client of a workload this is. Plain data. */
export type ClientIdentity = Pick<ClientPlace, "name" | "index" | "boards" | "prefix"> & {
  /** The board that it tries first, and beside which it may run. */
  readonly board: string;
  /** That of the run. */
  readonly seed: number;
};

/** What a client reports about itself, for `events.jsonl`. */
export type ClientNote = ServiceEvent | ApplicationNote;

/** The machine on which a client runs. */
export type ClientHost = {
  readonly time: Time;
  readonly record: ClientPlace["record"];
  note(event: ClientNote): void;
  /** Passes input from the network on to the client, in order. */
  deliver(input: () => void): void;
  accessTo(protocol: (typeof services)[number]["protocol"]): Promise<PortAccess>;
  connect(): Promise<CallingClient>;
};

/** Connects the client; `null` if the workload has neither a port nor an application. */
export async function createClient(
  { settings, ...workload }: ExperimentWorkload,
  identity: ClientIdentity,
  host: ClientHost,
): Promise<RealClient | null> {
  const place = { ...identity, ...host, random: randomOf(identity) };
  const service = serviceOf(services, workload);
  if (service !== undefined && settings !== undefined) {
    const create: CreateClient = (sockets) => service.createClient({ ...workload, settings }, { ...place, ...sockets });
    return new SocketClient(await host.accessTo(service.protocol), create, host.deliver);
  }
  const { application, operationsPerSecond } = workload;
  if (application === undefined) return null;
  return new WorkingApplication({ ...place, application, operationsPerSecond, client: await host.connect() });
}

/** A client's random choices, which are the same wherever it runs. */
export function randomOf({ seed, name }: Pick<ClientIdentity, "seed" | "name">): Random {
  return createRandom(seed).fork("clients").fork(name);
}

/** The clients of a world that run an application. Each shares the machine of a board. */

import { type Bench, controllerNode, type NodeName } from "../../../../hardware/model.ts";
import { SimClient, type SimClientSettings } from "../../../cluster/sim-client.ts";
import type { Workload } from "../../../cluster/workload.ts";
import type { Application, ApplicationEvent } from "./application.ts";
import { ApplicationClient } from "./application-client.ts";
import { boardOfClient } from "./settings.ts";

/** The machine of each client, and the controller for manual operations. */
export function clientNodesOf({ clients, application }: Workload, bench: Bench): readonly NodeName[] {
  const nodeOf = (index: number) => (application === undefined ? controllerNode : boardOfClient(bench, index));
  return [...Array.from({ length: clients }, (_, index) => nodeOf(index)), controllerNode];
}

/** Creates the client with this index in the workload, which may have an application. */
export function createWorkloadClient(
  settings: SimClientSettings,
  index: number,
  bench: Bench,
  note: (event: ApplicationEvent) => void,
): SimClient {
  const { application } = settings.workload;
  if (application === undefined) return new SimClient(settings);
  return new ApplicationClient({ ...settings, application, board: boardOfClient(bench, index), note });
}

/** All applications of a world, and what happens to their machines. */
export class Applications {
  readonly #all: readonly Application[];

  constructor(clients: readonly SimClient[]) {
    this.#all = clients.flatMap((client) => (client instanceof ApplicationClient ? [client.application] : []));
  }

  /** The board of the current lock holder, or of the last one if the lock is free; `null` if there was none yet. */
  get holder(): NodeName | null {
    return holderAmong(this.#all);
  }

  /** Makes all clients release the lock early, so that each soon has its turn. */
  hurry(): void {
    for (const application of this.#all) application.hurry();
  }

  /** A board's machine is paused, continues, loses its power or regains it. */
  machineChanged(board: NodeName, change: "pause" | "resume" | "kill" | "restart"): void {
    for (const application of this.#all) if (application.board === board) application[change]();
  }
}

/** The board of the current lock holder, or of the last one if the lock is free. */
export function holderAmong(applications: readonly Application[]): NodeName | null {
  const [latest] = applications
    .filter(({ latestToken }) => latestToken > 0)
    .toSorted((one, other) => other.latestToken - one.latestToken);
  return latest?.board ?? null;
}

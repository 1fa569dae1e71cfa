/** The clients of a world that run an application. Each shares the machine of a board. */

import type { NodeName } from "../../../../hardware/model.ts";
import type { SimBoard } from "../../../cluster/sim-board.ts";
import { boardOfClient } from "../../client.ts";
import type { BoardFault, ServicePart, ServiceWorld, WorkloadClients } from "../../service.ts";
import type { Application, ApplicationEvent } from "./application.ts";
import { ApplicationClient } from "./application-client.ts";
import type { ApplicationSettings } from "./settings.ts";

/** All applications of a world, and what happens to their machines. */
export class Applications implements ServicePart {
  readonly clients: WorkloadClients;
  readonly #all: Application[] = [];

  constructor({ bench, emit }: ServiceWorld<ApplicationEvent>, application: ApplicationSettings) {
    this.clients = {
      nodeOf: (index) => boardOfClient(bench, index),
      create: (settings, index) => {
        const board = boardOfClient(bench, index);
        const client = new ApplicationClient({ ...settings, application, board, note: (event) => emit?.(event) });
        this.#all.push(client.application);
        return client;
      },
    };
  }

  boardOf(target: string): NodeName | null {
    return target === "holder" ? holderAmong(this.#all) : null;
  }

  /** Makes all clients release the lock early, so that each soon has its turn. */
  healed(): void {
    for (const application of this.#all) application.hurry();
  }

  faulted({ name }: SimBoard, { kind }: BoardFault): void {
    if (kind === "crash" || kind === "drift") return;
    for (const application of this.#all) if (application.board === name) application[reactions[kind]]();
  }
}

/** What a fault of its machine does to an application. */
const reactions = { start: "restart", powerCut: "kill", pause: "pause", resume: "resume" } as const;

/** The board of the current lock holder, or of the last one if the lock is free; `null` if there was none yet. */
function holderAmong(applications: readonly Application[]): NodeName | null {
  const [latest] = applications
    .filter(({ latestToken }) => latestToken > 0)
    .toSorted((one, other) => other.latestToken - one.latestToken);
  return latest?.board ?? null;
}

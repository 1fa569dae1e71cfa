/** A simulated client that runs an application beside a board. */

import type { NodeName } from "../../../../hardware/model.ts";
import { SimClient, type SimClientSettings } from "../../../cluster/sim-client.ts";
import { Application, type ApplicationEvent } from "./application.ts";
import type { ApplicationSettings } from "./settings.ts";

/** The settings of a client, and of what it does. */
export type ApplicationClientSettings = SimClientSettings & {
  readonly board: NodeName;
  readonly application: ApplicationSettings;
  readonly note: (event: ApplicationEvent) => void;
};

/** One request for the work and one to keep the session alive; further ones are rare. */
const pendingMax = 4;

/** Runs an application over the connections of an ordinary simulated client. */
export class ApplicationClient extends SimClient {
  readonly application: Application;

  constructor(settings: ApplicationClientSettings) {
    super({ ...settings, pendingMax });
    const { name, board, queue, random, workload, record, note } = settings;
    this.application = new Application({
      name,
      board,
      settings: settings.application,
      random: random.fork("application"),
      operationsPerSecond: workload.operationsPerSecond,
      port: {
        nowUs: () => queue.nowUs,
        submit: (call, onOutcome) => this.submit(call, onOutcome),
        wakeAfter: (us, wake) => queue.at(queue.nowUs + us, wake),
        record: (event) => record({ ...event, atUs: queue.nowUs }),
        note: (event) => note({ ...event, atUs: queue.nowUs }),
      },
    });
  }

  /** How often the application has written a number or taken an item. */
  override get answered(): number {
    return this.application.successes;
  }

  override get isQuiet(): boolean {
    return this.application.isQuiet;
  }

  override startWork(): void {
    this.application.start();
  }

  override stopWork(): void {
    this.application.stop();
  }
}

/** A client of a run in real time that runs an application beside a board. */

import type { Random } from "../../../device/random.ts";
import type { NodeName } from "../../../hardware/bench.ts";
import type { ServiceClient } from "../../../sim/services/client.ts";
import { Application, type ApplicationNote } from "../../../sim/services/coordination/applications/application.ts";
import type { ApplicationSettings } from "../../../sim/services/coordination/applications/settings.ts";
import type { RecordEvent } from "../../../sim/services/operation-recorder.ts";
import type { CallingClient } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { Time } from "../time.ts";

/** The settings of a client. */
export type WorkingApplicationSettings = {
  readonly name: string;
  readonly board: NodeName;
  readonly prefix: string;
  readonly application: ApplicationSettings;
  readonly operationsPerSecond: number;
  readonly client: CallingClient;
  readonly random: Random;
  readonly time: Time;
  /** Passes an answer on to the application. */
  readonly deliver: (input: () => void) => void;
  readonly record: RecordEvent;
  readonly note: (event: ApplicationNote) => void;
};

/**
 * Runs the same code as a simulated client. It is not a process of its own: while its board is paused, it neither sends nor
 * receives anything.
 */
export class WorkingApplication implements ServiceClient {
  readonly name: string;
  readonly application: Application;
  readonly #client: CallingClient;

  constructor(settings: WorkingApplicationSettings) {
    const { name, board, prefix, application, operationsPerSecond, client, random, time, deliver, record, note } =
      settings;
    this.name = name;
    this.#client = client;
    this.application = new Application({
      name,
      board,
      prefix,
      settings: application,
      operationsPerSecond,
      random,
      port: {
        nowUs: () => time.nowUs(),
        submit: (call, onOutcome) => void client.submit(call).then((outcome) => deliver(() => onOutcome(outcome))),
        wakeAfter: (us, wake) => void time.sleep(us).then(wake),
        record,
        note,
      },
    });
  }

  get answered(): number {
    return this.application.successes;
  }

  get isQuiet(): boolean {
    return this.application.isQuiet;
  }

  startWork(): void {
    this.application.start();
  }

  stopWork(): void {
    this.application.stop();
  }

  hurry(): void {
    this.application.hurry();
  }

  removeData(): void {
    this.application.removeData();
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  /** An action on the bench, which may affect the client's machine. */
  machineChanged(action: BenchAction): void {
    if (!("board" in action) || action.board !== this.application.board) return;
    if (action.kind === "pause" || action.kind === "resume") this.application[action.kind]();
    else if (action.kind === "powerOff") this.application.kill();
    else if (action.kind === "start") this.application.restart();
  }
}

/** The clients of a live bench: several run a background workload, and one runs the user's operations. */

import type { KeyValueOperation } from "../../../device/client/key-value-call.ts";
import { createRandom } from "../../../device/random.ts";
import type { BenchClient, ExperimentBench } from "../../base/bench.ts";
import { WorkingClient } from "../../bench/clients/working-client.ts";
import type { Time } from "../../bench/time.ts";
import type { Experiment } from "../../experiment/model.ts";
import type { LiveRecorder, PresentOperation } from "./live-recorder.ts";

export type LiveClientsSettings = {
  readonly experiment: Experiment;
  readonly bench: Pick<ExperimentBench, "connectClient">;
  readonly time: Time;
  readonly recorder: Pick<LiveRecorder, "addOperation" | "beginHistory" | "isQuiet">;
};

/** How long the clients use the same keys. */
const sameKeysUs = 60_000_000;
/** The name of the user's own client. */
const ownName = "you";

export class LiveClients {
  readonly #settings: LiveClientsSettings;
  readonly #connected = new Map<string, BenchClient>();
  #working: readonly WorkingClient[] = [];
  #histories = 0;
  #beganUs = 0;
  #own: Promise<BenchClient> | null = null;
  #ownCalls = 0;

  /** Connects the clients of the experiment's workload, which start to work. */
  static async start(settings: LiveClientsSettings): Promise<LiveClients> {
    const clients = new LiveClients(settings);
    try {
      for (let number = 1; number <= settings.experiment.workload.clients; number += 1) {
        await clients.#connect(`c${number}`);
      }
    } catch (error) {
      // Otherwise, the clients that did connect would keep this process alive.
      await clients.close();
      throw error;
    }
    clients.#startWork();
    return clients;
  }

  private constructor(settings: LiveClientsSettings) {
    this.#settings = settings;
  }

  /** Carries out an operation of the user. Other programs may change the same key, so its answer is not checked. */
  async call(operation: KeyValueOperation): Promise<void> {
    this.#own ??= this.#connect(ownName);
    const client = await this.#own.catch((error: unknown) => {
      // The next operation tries again: the broker's cable may be cut.
      this.#own = null;
      throw error;
    });
    this.#ownCalls += 1;
    const process = `${ownName}.${this.#ownCalls}`;
    this.#record({ process, type: "invoke", ...operation }, false);
    const { type, ...outcome } = await client.perform(operation);
    this.#record({ process, type, ...operation, ...("result" in outcome ? { result: outcome.result } : {}) }, false);
  }

  async close(): Promise<void> {
    for (const client of this.#working) client.stopWork();
    await Promise.all(Array.from(this.#connected.values(), (client) => client.close()));
  }

  async #connect(name: string): Promise<BenchClient> {
    const { bench, experiment } = this.#settings;
    const client = await bench.connectClient(name, experiment.workload);
    this.#connected.set(name, client);
    return client;
  }

  /** Starts the clients on a fresh set of keys. */
  #startWork(): void {
    const { experiment, time } = this.#settings;
    this.#histories += 1;
    this.#beganUs = time.nowUs();
    const suffix = `.${this.#histories}`;
    const random = createRandom(this.#beganUs);
    const workers = [...this.#connected].filter(([name]) => name !== ownName);
    this.#working = workers.map(
      ([name, client]) =>
        new WorkingClient({
          name,
          time,
          workload: experiment.workload,
          random: random.fork(name),
          client: { ...client, perform: (operation) => client.perform(withSuffix(operation, suffix)) },
          record: (event) => this.#record(withSuffix(event, suffix), true),
        }),
    );
    for (const client of this.#working) client.startWork();
  }

  #record(event: PresentOperation, isChecked: boolean): void {
    const { recorder, time } = this.#settings;
    recorder.addOperation(event, isChecked);
    if (time.nowUs() - this.#beganUs < sameKeysUs) return;
    // Stop the clients first: if they are always busy, there would never be a moment with no open operation.
    for (const client of this.#working) client.stopWork();
    if (!recorder.isQuiet) return;
    recorder.beginHistory();
    this.#startWork();
  }
}

function withSuffix<Keyed extends { readonly key: string }>(keyed: Keyed, suffix: string): Keyed {
  return { ...keyed, key: keyed.key + suffix };
}

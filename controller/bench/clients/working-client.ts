/** A client of a run in real time: submits random operations at the workload's pace, and records their outcomes. */

import type { CallOutcome } from "../../../device/client/client.ts";
import type { KeyValueOperation } from "../../../device/client/key-value-call.ts";
import type { Random } from "../../../device/random.ts";
import type { HistoryEvent } from "../../../sim/cluster/history.ts";
import { drawThinkUs, OperationSource } from "../../../sim/cluster/workload.ts";
import type { ServiceClient } from "../../../sim/services/client.ts";
import type { BenchClient, ExperimentWorkload } from "../../base/bench.ts";
import type { Time } from "../time.ts";

/** The settings of a client. */
export type WorkingClientSettings = {
  readonly name: string;
  readonly client: BenchClient;
  readonly workload: ExperimentWorkload;
  readonly random: Random;
  readonly time: Time;
  /** Records an event of the history with the current time. */
  readonly record: (event: Omit<HistoryEvent, "atUs">) => void;
};

/** One client. After an operation with an unknown outcome it continues as a new process in the history. */
export class WorkingClient implements ServiceClient {
  readonly name: string;
  readonly #settings: WorkingClientSettings;
  readonly #operations: OperationSource;
  #processes = 1;
  #isWorking = false;
  #isOpen = false;
  /** Operations that succeeded. */
  answered = 0;

  constructor(settings: WorkingClientSettings) {
    const { name, workload, random } = settings;
    this.name = name;
    this.#settings = settings;
    this.#operations = new OperationSource(workload, name, random);
  }

  /** Whether no operation is open. */
  get isQuiet(): boolean {
    return !this.#isOpen;
  }

  /** Starts to submit one operation after the other, at the workload's pace. */
  startWork(): void {
    if (this.#isWorking) return;
    this.#isWorking = true;
    void this.#work();
  }

  /** Starts no further operation. An open one continues. */
  stopWork(): void {
    this.#isWorking = false;
  }

  close(): Promise<void> {
    return this.#settings.client.close();
  }

  async #work(): Promise<void> {
    const { random, time, workload } = this.#settings;
    for (;;) {
      await time.sleep(drawThinkUs(random, workload));
      if (!this.#isWorking) return;
      if (!this.#isOpen) void this.#perform(this.#operations.next());
    }
  }

  async #perform(operation: KeyValueOperation): Promise<void> {
    const { record, client, name } = this.#settings;
    const process = this.#processes === 1 ? name : `${name}.${this.#processes}`;
    this.#isOpen = true;
    record({ process, type: "invoke", ...operation });
    const outcome = await client.perform(operation);
    this.#isOpen = false;
    if (outcome.type === "ok") this.#succeeded(operation, outcome);
    // The operation may still take effect, so its process must not invoke another.
    if (outcome.type === "info") this.#processes += 1;
    record({ process, type: outcome.type, ...operation, ...(outcome.type === "ok" ? { result: outcome.result } : {}) });
  }

  #succeeded(operation: KeyValueOperation, { result }: Extract<CallOutcome, { readonly type: "ok" }>): void {
    this.answered += 1;
    if (operation.op === "read") this.#operations.saw(operation.key, result);
  }
}

/** Records the operations of one client, which has one open at a time. */

import type { CallOutcome } from "../../device/client/client.ts";
import type { HistoryEvent } from "../cluster/history.ts";

/** An operation as in a history. */
export type RecordedOperation = Pick<HistoryEvent, "op" | "key" | "value" | "token">;

/** What a client knows about the leader. */
export type Source = Pick<HistoryEvent, "board" | "epoch" | "durable">;

/** Receives the events, and adds the time. */
export type RecordEvent = (event: Omit<HistoryEvent, "atUs">) => void;

/** The history of one client. After an operation with an unknown outcome it continues as a new process. */
export class OperationRecorder {
  readonly #name: string;
  readonly #record: RecordEvent;
  #processes = 1;
  #open: RecordedOperation | null = null;

  constructor(name: string, record: RecordEvent) {
    this.#name = name;
    this.#record = record;
  }

  /** Whether no operation is open. */
  get isIdle(): boolean {
    return this.#open === null;
  }

  begin(operation: RecordedOperation, source?: Source): void {
    this.#open = operation;
    this.#record({ process: this.#process, type: "invoke", ...operation, ...source });
  }

  /** Ends the open operation, if there is one. */
  end({ type, ...outcome }: CallOutcome, source?: Source): void {
    if (this.#open === null) return;
    const result = "result" in outcome ? { result: outcome.result } : {};
    this.#record({ process: this.#process, type, ...this.#open, ...result, ...source });
    this.#open = null;
    if (type === "info") this.#processes += 1;
  }

  get #process(): string {
    return this.#processes === 1 ? this.#name : `${this.#name}.${this.#processes}`;
  }
}

/** Records what a client does to partitions, as `history.jsonl` has it. See "Logs of records" in `histories.md`. */

import type { Json } from "../../../device/json.ts";
import type { HistoryEvent } from "../../cluster/history.ts";
import type { RecordEvent } from "../operation-recorder.ts";

/** The member of a group that polls or commits. */
export type Membership = { readonly group: string; readonly generation: number };

/**
 * The argument of a `poll`. A member's first poll of a generation begins at the committed offset, and each further one
 * after the last record. `reset` marks a poll that begins elsewhere because that offset was out of range.
 *
 * A poll without a group is part of the final read, which begins at the start of the log. It shows that a record is gone
 * only if it reaches a record that was sent after the acknowledgement. So when all sends have ended, a client sends one
 * more record to each partition, with `acks=all`, and reads up to it.
 */
export type Poll = Position | (Position & Membership);

type Position = { readonly from: number; readonly reset?: true };

/** An offset, and the value of the record there. */
export type Polled = readonly [offset: number, record: Json];

/** Ends an operation. `fail` only if no attempt can have had an effect. `board` is the one that answered. */
export type End = (type: "ok" | "fail" | "info", board?: string) => void;

/** Ends a `send`. With `acks=0` the outcome is always `info`. `epoch` is the partition's leader epoch, if known. */
export type EndSend = (
  outcome:
    | { readonly type: "ok"; readonly offset: number; readonly board: string; readonly epoch?: number }
    | { readonly type: "fail" | "info" },
) => void;

type Invocation = Pick<HistoryEvent, "op" | "key" | "value">;
type Completion = Pick<HistoryEvent, "type" | "result" | "board" | "epoch">;

/** The `key` of a partition: `events/0`. */
export function logOf(topic: string, partition: number): string {
  return `${topic}/${partition}`;
}

/** The history of one client. Each of its open operations has a process of its own: `c1`, `c1.2`, and so on. */
export class LogRecorder {
  readonly #name: string;
  readonly #record: RecordEvent;
  /** The processes without an open operation. One with an unknown outcome never returns here. */
  readonly #idle: string[] = [];
  #processes = 0;

  constructor(name: string, record: RecordEvent) {
    this.#name = name;
    this.#record = record;
  }

  /** Begins the send of one record, with all its retries. No other record of the run may have this value. */
  send(log: string, record: Json): EndSend {
    const end = this.#begin({ op: "send", key: log, value: record });
    return (outcome) => {
      if (outcome.type !== "ok") return end(outcome);
      const { offset, ...source } = outcome;
      end({ ...source, result: offset });
    };
  }

  /** Records an answered poll, with the records from the requested offset on. Omit empty and failed polls. */
  polled(log: string, poll: Poll, records: readonly Polled[], board: string): void {
    this.#begin({ op: "poll", key: log, value: poll })({ type: "ok", result: records, board });
  }

  /** Begins a commit for one partition. `offset` is that of the next record to read. */
  commit(log: string, { group, generation }: Membership, offset: number): End {
    const end = this.#begin({ op: "commit", key: log, value: { group, generation, offset } });
    return (type, board) => end(board === undefined ? { type } : { type, board });
  }

  #begin(invocation: Invocation): (completion: Completion) => void {
    const process = this.#idle.pop() ?? this.#newProcess();
    this.#record({ process, type: "invoke", ...invocation });
    return (completion) => {
      this.#record({ process, ...completion, op: invocation.op, key: invocation.key });
      if (completion.type !== "info") this.#idle.push(process);
    };
  }

  #newProcess(): string {
    this.#processes += 1;
    return this.#processes === 1 ? this.#name : `${this.#name}.${this.#processes}`;
  }
}

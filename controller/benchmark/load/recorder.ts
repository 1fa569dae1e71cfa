/**
 * Records the clients' history for the checker, up to a limited number of operations. The beginning of a history is itself a valid
 * history, in which some operations are still open.
 */

import { closeSync, openSync, writeSync } from "node:fs";
import type { Json } from "../../../device/json.ts";

/** An operation that has begun. */
export type RecordedOperation = {
  ok(result?: Json): void;
  /** The operation had no effect. */
  fail(): void;
  /** The outcome is unknown. */
  info(): void;
};

/** The fields of an operation in a history. */
export type Invocation = { readonly op: "write" | "read"; readonly key: string; readonly value?: number };

/** A limit that keeps the check short. */
const operationsMax = 200_000;

const blockBytes = 1 << 16;

/** Writes the history file. */
export class HistoryRecorder {
  readonly #file: number;
  #operations = 0;
  #processes = 0;
  /** Processes without an open operation. */
  readonly #idle: string[] = [];
  #text = "";

  /** @param path the history file, which must not exist yet */
  constructor(path: string) {
    this.#file = openSync(path, "wx");
  }

  /** Returns `null` once the limit is reached. */
  begin({ op, key, value }: Invocation): RecordedOperation | null {
    if (this.#operations === operationsMax) return null;
    this.#operations += 1;
    const process = this.#idle.pop() ?? this.#newProcess();
    this.#add({ process, type: "invoke", op, key, ...(value === undefined ? {} : { value }) });
    const end = (type: "ok" | "fail", result?: Json): void => {
      this.#add({ process, type, op, key, ...(result === undefined ? {} : { result }) });
      this.#idle.push(process);
    };
    return {
      ok: (result) => end("ok", result),
      fail: () => end("fail"),
      info: () => this.#add({ process, type: "info", op, key }),
    };
  }

  /** Writes the rest, and closes the file. */
  close(): void {
    this.#flush();
    closeSync(this.#file);
  }

  #newProcess(): string {
    this.#processes += 1;
    return `c${this.#processes}`;
  }

  #add(event: { readonly [field: string]: Json }): void {
    this.#text += `${JSON.stringify({ ...event, atUs: Math.floor(1_000 * performance.now()) })}\n`;
    if (this.#text.length > blockBytes) this.#flush();
  }

  #flush(): void {
    writeSync(this.#file, this.#text);
    this.#text = "";
  }
}

/** A child process's log file, rotated at 4 MiB. One older file is kept. */

import { appendFileSync, renameSync, statSync } from "node:fs";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { isObject, isText, parseJson } from "../../../device/json.ts";

const partBytesMax = 4 * 1024 * 1024;
const lastLinesMax = 5;

/** The log of one process, through all its restarts. */
export class LogFile {
  readonly path: string;
  #bytes: number;
  #lastErrors: string[] = [];

  constructor(path: string) {
    this.path = path;
    this.#bytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** The last errors since `follow`, which explain why the process died. */
  get lastErrors(): readonly string[] {
    return this.#lastErrors;
  }

  /** Records the output of a new process: its log on standard output, and its standard error. */
  follow(out: Readable | null, err: Readable | null): void {
    this.#lastErrors = [];
    this.#followLines(out, reasonOf);
    this.#followLines(err, (line) => (line.trim() === "" ? null : line));
  }

  #followLines(stream: Readable | null, errorIn: (line: string) => string | null): void {
    if (stream === null) return;
    stream.on("data", (bytes: Buffer) => this.append(bytes));
    createInterface({ input: stream }).on("line", (line) => {
      const error = errorIn(line);
      // A board that cannot start writes the reason to both.
      if (error !== null && !this.#lastErrors.includes(error)) {
        this.#lastErrors = [...this.#lastErrors, error].slice(-lastLinesMax);
      }
    });
  }

  #rotate(): void {
    try {
      renameSync(this.path, `${this.path}.before`);
      this.#bytes = 0;
    } catch {
      // A virus scanner or a viewer has the file open. Waiting would stall the bench, so the next write tries again.
    }
  }

  append(bytes: Buffer): void {
    if (this.#bytes + bytes.length > partBytesMax) this.#rotate();
    try {
      appendFileSync(this.path, bytes, { mode: 0o600 });
      this.#bytes += bytes.length;
    } catch {
      // The disk is full or broken. The boards continue without logs, and report it themselves.
    }
  }
}

/** The reason in a log line of level `fatal`. */
function reasonOf(line: string): string | null {
  const entry = line.includes('"fatal"') ? parseJson(line) : null;
  if (!isObject(entry) || entry["level"] !== "fatal") return null;
  const { reason, error } = entry;
  if (isText(reason)) return reason;
  return isText(error) ? (error.split("\n")[0] ?? null) : null;
}

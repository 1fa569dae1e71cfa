/** Runs a learner's program as a process, and reports its output, errors and exit. */

import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import { spawn } from "cross-spawn";
import { platform } from "../../../device/board/platform.ts";
import type { LogFile } from "../local/log-file.ts";
import type { Warden } from "../local/warden.ts";
import { residentBytes } from "../speed/memory.ts";
import { messagesIn, missingLineBreak } from "./line-break.ts";
import { NodeFailure } from "./trial-types.ts";

/** How to start a program. */
export type ProgramCommand = {
  readonly file: string;
  readonly args: readonly string[];
  readonly folder: string;
  readonly environment: NodeJS.ProcessEnv;
};

/** What a process reports. */
export type ProcessListener = {
  onLine(line: string): void;
  /** A line on standard error. */
  onErrorLine?(line: string): void;
  /** The process exited, printed too much, or used too much memory. Called once, after the process was killed. */
  onFailure(failure: NodeFailure): void;
};

const lineLengthMax = 16 << 20;
const memoryMibMax = 1_024;
const memoryCheckMs = 500;
const lastErrorsMax = 12;
/** How long a complete message may wait for its line break, which may come in a separate write. */
const lineBreakMsMax = 3_000;

/** Runs a program in its own process group, so that everything that it starts ends with it. */
export class ProgramProcess {
  readonly #name: string;
  readonly #child: ChildProcess;
  readonly #listener: ProcessListener;
  readonly #warden: Pick<Warden, "watch" | "forget">;
  readonly #memoryCheck: NodeJS.Timeout;
  #rest = "";
  /** Runs while `#rest` holds the beginning of a line. */
  #lineBreakCheck: NodeJS.Timeout | undefined;
  #lastErrors: string[] = [];
  #isOver = false;

  /** Starts the program of the node `name`. */
  constructor(
    name: string,
    command: ProgramCommand,
    log: Pick<LogFile, "follow">,
    warden: Pick<Warden, "watch" | "forget">,
    listener: ProcessListener,
  ) {
    this.#name = name;
    this.#listener = listener;
    this.#warden = warden;
    const { file, args, folder, environment } = command;
    // Unlike Node's `spawn`, this one also starts `.cmd` files and scripts with `#!` on Windows.
    const child = spawn(file, args, { cwd: folder, env: environment, ...platform.ownGroup });
    this.#child = child;
    if (child.pid !== undefined) warden.watch(child.pid);
    log.follow(null, child.stderr);
    createInterface({ input: child.stderr }).on("line", (line) => this.#noteError(line));
    child.stdout.setEncoding("utf8").on("data", (text: string) => this.#read(text));
    // The "close" handler below reports that the process has exited.
    child.stdin.on("error", () => undefined);
    child.once("error", (error) => this.#fail(`${name} could not be started: ${error.message}.`));
    child.once("close", (code, signal) => this.#fail(`${name} ended by itself${howItEnded(code, signal)}`));
    this.#memoryCheck = setInterval(() => this.#checkMemory(), memoryCheckMs).unref();
  }

  /** Sends each line in a separate write, because some programs read only one line at a time. */
  send(line: string): void {
    this.#child.stdin?.write(`${line}\n`);
  }

  /** Kills the process without reporting a failure. */
  kill(): void {
    // Once the process has ended, its id may be reused.
    if (this.#isOver) return;
    this.#isOver = true;
    clearInterval(this.#memoryCheck);
    clearInterval(this.#lineBreakCheck);
    platform.killGroup(this.#child);
    if (this.#child.pid !== undefined) this.#warden.forget(this.#child.pid);
  }

  #read(text: string): void {
    const lines = (this.#rest + text).split("\n");
    this.#rest = lines.pop() ?? "";
    this.#awaitLineBreak(lines.length > 0);
    for (const line of lines.flatMap(messagesIn)) if (!this.#isOver) this.#listener.onLine(line);
    if (this.#rest.length > lineLengthMax) {
      this.#fail(`${this.#name} printed ${lineLengthMax >> 20} MiB without a line end. Each message must be one line.`);
    }
  }

  #awaitLineBreak(hasLineEnded: boolean): void {
    if (hasLineEnded) {
      clearInterval(this.#lineBreakCheck);
      this.#lineBreakCheck = undefined;
    }
    if (this.#rest === "" || this.#isOver || this.#lineBreakCheck !== undefined) return;
    const report = () => {
      const problem = this.#lineBreakCheck === check ? missingLineBreak(this.#name, this.#rest) : null;
      if (problem !== null) this.#fail(problem);
    };
    // If this process was busy, the line break may be waiting in the pipe, which is read before immediates run.
    const check = setInterval(() => setImmediate(report), lineBreakMsMax);
    this.#lineBreakCheck = check;
  }

  #noteError(line: string): void {
    if (line.trim() === "") return;
    this.#listener.onErrorLine?.(line);
    this.#lastErrors = [...this.#lastErrors, line].slice(-lastErrorsMax);
  }

  /** Works only on Linux, where `/proc` shows the memory use of a process. */
  #checkMemory(): void {
    const mib = residentMib(this.#child.pid);
    if (mib > memoryMibMax) {
      this.#fail(
        `${this.#name} uses ${mib} MiB of memory, more than the allowed ${memoryMibMax} MiB. Does a list grow without end?`,
      );
    }
  }

  #fail(message: string): void {
    if (this.#isOver) return;
    this.kill();
    this.#listener.onFailure(new NodeFailure(message, this.#lastErrors));
  }
}

function howItEnded(code: number | null, signal: NodeJS.Signals | null): string {
  if (signal !== null) return `, by the signal ${signal}.`;
  return code === 0
    ? ". A node must run until its standard input ends."
    : `, with the exit status ${code}. Its last output on standard error follows.`;
}

function residentMib(pid: number | undefined): number {
  return pid === undefined ? 0 : Math.round((residentBytes(pid) ?? 0) / 2 ** 20);
}

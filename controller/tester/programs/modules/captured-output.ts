/** Sends what nodes in this process print to their logs, and keeps it from this command's own output. */

import childProcess from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { LogFile } from "../../../bench/local/log-file.ts";
import type { AsyncWatch } from "./async-watch.ts";

/** Where the output of nodes goes. */
export type LogTarget = {
  readonly logFolder: string;
  readonly onErrorLine?: ((node: string, line: string) => void) | undefined;
};

/** The functions that take a file descriptor, apart from `writeSync`. */
const otherWrites = ["write", "writev", "writevSync", "writeFile", "writeFileSync", "appendFile", "appendFileSync"];
/** A turn's further output is dropped, so that an endless loop cannot fill the memory. */
const turnBytesMax = 4 << 20;

/**
 * Replaces the functions that write to standard output and error, for calls from the program and its packages. Calls from
 * Adrift pass through.
 */
export class CapturedOutput {
  /** Whether the program has tried another way to print, for which it needs a process of its own. Never reset. */
  hasEscaped = false;
  readonly #watch: AsyncWatch;
  readonly #logs: LogTarget | undefined;
  readonly #restorers: (() => void)[] = [];
  readonly #exitListeners = new Set(process.listeners("exit"));
  /** The output since the last flush, and its size. */
  readonly #chunks: Buffer[] = [];
  #bytes = 0;

  constructor(watch: AsyncWatch, logs: LogTarget | undefined) {
    this.#watch = watch;
    this.#logs = logs;
    const always = () => true;
    const isStandard = (descriptor: unknown) => descriptor === 1 || descriptor === 2;
    const refuse = () => {
      this.hasEscaped = true;
    };
    for (const stream of [process.stdout, process.stderr]) {
      this.#replace(stream, "write", always, (data, ...rest) => {
        this.#add(data, rest[0]);
        rest.find((each) => typeof each === "function")?.();
        return true;
      });
    }
    this.#replace(fs, "writeSync", isStandard, (_descriptor, data) => this.#add(data));
    for (const name of otherWrites) this.#replace(fs, name, isStandard, refuse);
    for (const name of ["spawnSync", "execSync", "execFileSync", "spawn", "fork"]) {
      this.#replace(childProcess, name, always, refuse);
    }
    syncBuiltinESMExports();
  }

  /** Writes the output of the turn that has just ended to the log of its node. */
  flush(node: string): void {
    if (this.#bytes === 0) return;
    const bytes = this.take();
    if (this.#logs === undefined) return;
    const { logFolder, onErrorLine } = this.#logs;
    new LogFile(join(logFolder, `${node}.log`)).append(bytes);
    if (onErrorLine === undefined) return;
    for (const line of bytes.toString().split(/\r?\n/)) if (line.trim() !== "") onErrorLine(node, line);
  }

  /** Removes the output since the last flush, and returns it. */
  take(): Buffer {
    this.#bytes = 0;
    return Buffer.concat(this.#chunks.splice(0));
  }

  /** Restores the functions, unless abandoned work of the program may still print. */
  stop(): void {
    // A logger would print its buffer when this command exits.
    for (const listener of process.listeners("exit")) {
      if (!this.#exitListeners.has(listener)) process.off("exit", listener);
    }
    if (this.#watch.check()) return;
    for (const restore of this.#restorers) restore();
    syncBuiltinESMExports();
  }

  /** Returns the number of bytes. */
  #add(data: unknown, encoding?: unknown): number {
    const bytes = ArrayBuffer.isView(data)
      ? Buffer.from(new Uint8Array(data.buffer, data.byteOffset, data.byteLength))
      : Buffer.from(String(data), typeof encoding === "string" && Buffer.isEncoding(encoding) ? encoding : "utf8");
    if (this.#bytes < turnBytesMax) this.#chunks.push(bytes);
    this.#bytes += bytes.length;
    return bytes.length;
  }

  /** Routes the program's calls of a method to `handle`, if `applies` accepts their first argument. */
  #replace(owner: object, name: string, applies: (first: unknown) => boolean, handle: (...args: unknown[]) => unknown) {
    const original = Reflect.get(owner, name);
    const apply = (_original: unknown, self: unknown, args: unknown[]) =>
      applies(args[0]) && this.#watch.isInProgram ? handle(...args) : Reflect.apply(original, self, args);
    Reflect.set(owner, name, new Proxy(original, { apply }));
    this.#restorers.push(() => Reflect.set(owner, name, original));
  }
}

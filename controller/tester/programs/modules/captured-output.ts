/** Sends what nodes in this process print to their logs, and keeps it from this command's own output. */

import { join } from "node:path";
import { LogFile } from "../../../bench/local/log-file.ts";
import type { AsyncWatch } from "./async-watch.ts";

/** Where the output of nodes goes. */
type LogTarget = {
  readonly logFolder: string;
  onErrorLine(node: string, line: string): void;
};

/** A turn's further output is dropped, so that an endless loop cannot fill the memory. */
const turnBytesMax = 4 << 20;

/** Replaces `write` of standard output and error, for calls from the program. Calls from Adrift pass through. */
export class CapturedOutput {
  /** Each run replaces it, since the program outlives its runs. `null` before the first. */
  target: LogTarget | null = null;
  readonly #watch: AsyncWatch;
  readonly #restorers: (() => void)[] = [];
  /** The output since the last flush, and its size. */
  readonly #chunks: Buffer[] = [];
  #bytes = 0;

  constructor(watch: AsyncWatch) {
    this.#watch = watch;
    for (const stream of [process.stdout, process.stderr]) this.#capture(stream);
  }

  /** Writes the output of the turn that has just ended to the log of its node. */
  flush(node: string): void {
    if (this.#bytes === 0) return;
    const bytes = this.take();
    if (this.target === null) return;
    const { logFolder, onErrorLine } = this.target;
    new LogFile(join(logFolder, `${node}.log`)).append(bytes);
    for (const line of bytes.toString().split(/\r?\n/)) {
      if (line.trim() !== "") onErrorLine(node, line);
    }
  }

  /** Removes the output since the last flush, and returns it. */
  take(): Buffer {
    this.#bytes = 0;
    return Buffer.concat(this.#chunks.splice(0));
  }

  /** Restores the functions, unless abandoned work of the program may still print. */
  stop(): void {
    if (this.#watch.check()) return;
    for (const restore of this.#restorers) restore();
  }

  #add(data: unknown, encoding: unknown): void {
    const bytes = ArrayBuffer.isView(data)
      ? Buffer.from(new Uint8Array(data.buffer, data.byteOffset, data.byteLength))
      : Buffer.from(String(data), typeof encoding === "string" && Buffer.isEncoding(encoding) ? encoding : "utf8");
    if (this.#bytes < turnBytesMax) this.#chunks.push(bytes);
    this.#bytes += bytes.length;
  }

  #capture(stream: NodeJS.WriteStream): void {
    const { write } = stream;
    stream.write = (data: unknown, ...rest: unknown[]) => {
      if (!this.#watch.isInProgram) return Reflect.apply(write, stream, [data, ...rest]);
      this.#add(data, rest[0]);
      rest.find((each) => typeof each === "function")?.();
      return true;
    };
    this.#restorers.push(() => Object.assign(stream, { write }));
  }
}

/** A serial line that never delays the board, even if nothing is connected to it. */

import { close, constants, openSync, writeSync } from "node:fs";
import { errorCode, messageOf } from "../../errors.ts";

/** Without O_NONBLOCK, opening waits for a modem, and writing for a reader. */
const flags = constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY;

/** Writes text lines. Drops those that do not fit into the line's buffer. Opens a missing device again for each line. */
export class SerialLine {
  readonly #path: string;
  readonly #failed: (reason: string) => void;
  #file: number | null = null;
  /** Ends an incomplete line, of this or an earlier process. */
  #lineEnd = "\n";
  #hasFailed = false;

  /** @param failed called once when the line stops working */
  constructor(path: string, failed: (reason: string) => void) {
    this.#path = path;
    this.#failed = failed;
  }

  write(line: string): void {
    try {
      this.#file ??= openSync(this.#path, flags);
      const text = `${this.#lineEnd}${line}\n`;
      const written = writeSync(this.#file, text, null, "latin1");
      this.#lineEnd = written < text.length ? "\n" : "";
      this.#hasFailed = false;
    } catch (error) {
      const isFull = errorCode(error) === "EAGAIN";
      if (!isFull) this.close();
      if (!this.#hasFailed) {
        const reason = isFull ? "it accepts no more data" : messageOf(error);
        this.#failed(`The serial console ${this.#path} does not work: ${reason}.`);
      }
      this.#hasFailed = true;
    }
  }

  close(): void {
    const file = this.#file;
    this.#file = null;
    this.#lineEnd = "\n";
    // Asynchronous, since the kernel waits until the rest is sent.
    if (file !== null) close(file, () => {});
  }
}

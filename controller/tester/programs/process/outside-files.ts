/** Notices a program that keeps its state outside its data directory, where no power cut reaches it. */

/** The other files of one run. A log is only written, and settings are only read, but state is read after a restart. */
export class OutsideFiles {
  /** For each node and file, the process that first wrote it. */
  readonly #writers = new Map<string, object>();

  /** Returns whether a process reads what an earlier one of its node has written. */
  note(node: string, process: object, use: unknown, path: string): boolean {
    const key = `${node} ${path}`;
    if (use === "write" && !this.#writers.has(key)) this.#writers.set(key, process);
    return use === "read" && (this.#writers.get(key) ?? process) !== process;
  }
}

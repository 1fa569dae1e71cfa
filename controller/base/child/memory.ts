/** Measures the memory of processes on Linux. */

import { readFileSync } from "node:fs";

/** The resident memory of a process in bytes; `null` if unknown. */
export function residentBytes(pid: number): number | null {
  try {
    const kilobytes = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    return kilobytes === undefined ? null : 1_024 * Number(kilobytes);
  } catch {
    return null;
  }
}

/** The memory of a process by its `status` in `/proc`, in RAM or swapped out, without the libraries that it shares. */
export function memoryKibIn(status: string): number {
  const parts = status.matchAll(/^(?:RssAnon|RssShmem|VmSwap):\s+(\d+)/gm);
  return Array.from(parts, ([, kib]) => Number(kib)).reduce((sum, kib) => sum + kib, 0);
}

/** Samples the memory of processes, and keeps the maximum of each. */
export class MemoryWatch {
  readonly #most = new Map<string, number>();
  readonly #members: () => ReadonlyMap<string, number>;
  readonly #timer: NodeJS.Timeout;

  /** @param members the process ids, by name */
  constructor(members: () => ReadonlyMap<string, number>) {
    this.#members = members;
    this.#timer = setInterval(() => this.#sample(), 100);
    this.#sample();
  }

  /** Stops, and returns the maximum of all members in bytes; `null` if unknown. */
  stop(): number | null {
    clearInterval(this.#timer);
    return this.#most.size === 0 ? null : Math.max(...this.#most.values());
  }

  #sample(): void {
    for (const [name, pid] of this.#members()) {
      const bytes = residentBytes(pid);
      if (bytes !== null) this.#most.set(name, Math.max(bytes, this.#most.get(name) ?? 0));
    }
  }
}

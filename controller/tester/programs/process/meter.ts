/** Measures the CPU time that a process and its descendants get, and how long they wait for it. Only on Linux. */

import { readdirSync, readFileSync } from "node:fs";
import { orElse } from "../../../base/file-system.ts";

/** Microseconds, summed over threads. */
export type Usage = {
  readonly runUs: number;
  /** The part of `runUs` that the program has used itself, without its children. */
  readonly ownRunUs: number;
  /** Ready to run, but without a CPU. */
  readonly waitUs: number;
};

type ThreadTimes = { readonly pid: number; readonly depth: number; readonly runUs: number; readonly waitUs: number };

/** Measures from its creation on. */
export class ProcessMeter {
  readonly #pid: number;
  readonly #ownDepth: number;
  /** By id: the threads at the last reading. */
  #threads: ReadonlyMap<string, ThreadTimes>;

  /** @param ownDepth How many generations below `pid` the program itself runs. */
  constructor(pid: number, ownDepth = 0) {
    this.#pid = pid;
    this.#ownDepth = ownDepth;
    this.#threads = threadsOf(pid);
  }

  /** The usage since the last reading, without that of threads that have ended meanwhile; `null` if it is unknown. */
  read(): Usage | null {
    const before = this.#threads;
    this.#threads = threadsOf(this.#pid);
    const usage = { runUs: 0, ownRunUs: 0, waitUs: 0 };
    for (const [id, now] of this.#threads) {
      const { runUs = 0, waitUs = 0 } = before.get(id) ?? {};
      usage.runUs += now.runUs - runUs;
      usage.waitUs += now.waitUs - waitUs;
      if (now.depth === this.#ownDepth) usage.ownRunUs += now.runUs - runUs;
    }
    return this.#threads.size === 0 ? null : usage;
  }
}

/** Measures how long this thread has had no CPU, for a timer that calls `read`. */
export class AbsenceMeter {
  #readMs = performance.now();
  #waitUs = ownWaitUs();

  /** Since the last reading: the wait for a CPU, or the timer's delay if that is more, as after Ctrl-Z. */
  read(intervalMs: number): number {
    const [lastMs, lastUs] = [this.#readMs, this.#waitUs];
    [this.#readMs, this.#waitUs] = [performance.now(), ownWaitUs()];
    return Math.max(this.#waitUs - lastUs, (this.#readMs - lastMs - intervalMs) * 1_000);
  }
}

function ownWaitUs(): number {
  return (numbersIn("/proc/thread-self/schedstat")[1] ?? 0) / 1_000;
}

/** A process and its descendants. */
export function familyOf(first: number): readonly number[] {
  return [...new Set(Array.from(threadsOf(first).values(), ({ pid }) => pid))];
}

/** The first child of a process; `undefined` if it has none. */
export function childOf(pid: number): number | undefined {
  return numbersIn(`/proc/${pid}/task/${pid}/children`)[0];
}

/** Processes and threads may end at any time, and other systems have no such files. */
function threadsOf(first: number): ReadonlyMap<string, ThreadTimes> {
  const threads = new Map<string, ThreadTimes>();
  const depths = new Map([[first, 0]]);
  for (const [pid, depth] of depths) {
    const folder = `/proc/${pid}/task`;
    for (const id of orElse(() => readdirSync(folder), [])) {
      const [runNs, waitNs] = numbersIn(`${folder}/${id}/schedstat`);
      if (runNs === undefined || waitNs === undefined) continue;
      threads.set(id, { pid, depth, runUs: runNs / 1_000, waitUs: waitNs / 1_000 });
      for (const child of numbersIn(`${folder}/${id}/children`)) depths.set(child, depth + 1);
    }
  }
  return threads;
}

function numbersIn(path: string): readonly number[] {
  return orElse(() => readFileSync(path, "latin1").match(/\d+/g)?.map(Number) ?? [], []);
}

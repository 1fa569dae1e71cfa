/** Notices when this machine stalls or is overloaded during a run in real time, and keeps a clock without that time. */

import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import type { MachineStall } from "../../experiment/run-result.ts";
import { ProcessMeter, type Usage } from "../programs/process/meter.ts";

/** What is measured. Each function returns microseconds. */
export type Machine = {
  readonly cores: number;
  nowUs(): number;
  /** The processor time of this process so far. */
  ownUs(): number;
  /** Since the last call: the usage of this process and its descendants, and the processor time of all processes. */
  load(): (Usage & { readonly allUs: number }) | null;
};

/** How often `tick` must be called. */
export const watchTickMs = 10;
/** Timers are always a little late. */
const gapUsMax = 30_000;
/** The load is measured over at least this time. Each measurement reads two files for each thread of each node. */
const periodsUs = { usual: 250_000, rough: 2_000_000 } as const;
/** A period is a stall if it has lost this share of its time. */
const stallShare = 1 / 3;
/** However great the load is, a run must end. */
const paceMin = 0.2;

/** How a machine is watched. */
export type WatchOptions = {
  /** The time in which stalls are recorded. Default: that of `clockUs`. */
  readonly runUs?: () => number;
  /** Whether only long spans of the clock matter, as in virtual time. */
  readonly isRough?: boolean;
};

/** Watches from its creation on. */
export class MachineWatch {
  readonly stalls: MachineStall[] = [];
  readonly #machine: Machine;
  readonly #runUs: () => number;
  readonly #periodUs: number;
  #clockUs = 0;
  /** The speed of the clock: below 1 after a period in which other processes took the processors. */
  #pace = 1;
  /** The machine's time at the last reading of the clock. */
  #readUs: number;
  /** The processor time of this process at the last tick. */
  #ownUs: number;
  #period: { readonly sinceUs: number; readonly fromUs: number; stoppedUs: number };

  constructor(machine: Machine, { runUs = () => this.#clockUs, isRough = false }: WatchOptions = {}) {
    this.#machine = machine;
    this.#runUs = runUs;
    this.#periodUs = isRough ? periodsUs.rough : periodsUs.usual;
    this.#readUs = machine.nowUs();
    this.#ownUs = machine.ownUs();
    this.#period = { sinceUs: this.#readUs, fromUs: Math.round(runUs()), stoppedUs: 0 };
  }

  /** The time that the machine has given to the run. It stands still during a stall, and is slow under overload. */
  clockUs(): number {
    const nowUs = this.#machine.nowUs();
    const gapUs = nowUs - this.#readUs;
    const stoppedUs = gapUs > gapUsMax ? this.#unexplainedUs(gapUs) : 0;
    this.#readUs = nowUs;
    this.#period.stoppedUs += stoppedUs;
    this.#clockUs += (gapUs - stoppedUs) * this.#pace;
    return Math.round(this.#clockUs);
  }

  tick(): void {
    this.clockUs();
    this.#ownUs = this.#machine.ownUs();
    const { sinceUs, fromUs, stoppedUs } = this.#period;
    const lengthUs = this.#readUs - sinceUs;
    if (lengthUs < this.#periodUs) return;
    const toUs = Math.round(this.#runUs());
    const lostUs = Math.round(this.#lostUs(lengthUs, stoppedUs));
    const isStall = lostUs >= stallShare * lengthUs;
    if (isStall) this.stalls.push({ fromUs, toUs, lostUs });
    // The clock has skipped the time in which it was stopped.
    this.#pace = isStall && lostUs > stoppedUs ? Math.max(paceMin, (lengthUs - lostUs) / (lengthUs - stoppedUs)) : 1;
    this.#period = { sinceUs: this.#readUs, fromUs: toUs, stoppedUs: 0 };
  }

  /** The part of a gap in which this process neither waited for its tick nor worked, as on a flood of messages. */
  #unexplainedUs(gapUs: number): number {
    return Math.max(0, gapUs - watchTickMs * 1_000 - (this.#machine.ownUs() - this.#ownUs));
  }

  /** The time that a period has lost. Nodes that crowd out each other, or this process, lose none. */
  #lostUs(lengthUs: number, stoppedUs: number): number {
    const load = this.#machine.load();
    if (load === null) return stoppedUs;
    const { cores } = this.#machine;
    const { runUs, waitUs, allUs } = load;
    const dueUs = Math.min(runUs + waitUs, cores * lengthUs);
    const takenByOthers = (Math.min(dueUs, allUs) - runUs) / Math.max(dueUs, lengthUs);
    return Math.max(takenByOthers * lengthUs, Math.min(stoppedUs, lengthUs - runUs / cores));
  }
}

/** Watches this machine until `stop` is called. */
export function watchMachine(options: WatchOptions): { readonly watch: MachineWatch; stop(): void } {
  const watch = new MachineWatch(thisMachine(), options);
  const ticker = setInterval(() => watch.tick(), watchTickMs);
  return { watch, stop: () => clearInterval(ticker) };
}

function thisMachine(): Machine {
  const meter = new ProcessMeter(process.pid);
  let busyUs = busyUsOfAll();
  return {
    cores: availableParallelism(),
    nowUs: () => performance.now() * 1_000,
    ownUs: () => {
      const { user, system } = process.cpuUsage();
      return user + system;
    },
    load: () => {
      const [usage, beforeUs] = [meter.read(), busyUs];
      busyUs = busyUsOfAll();
      return usage && { ...usage, allUs: busyUs - beforeUs };
    },
  };
}

/** With the time that the host of a virtual machine took. 0 on systems other than Linux. */
function busyUsOfAll(): number {
  try {
    const [, user, nice, system, _idle, _disk, irq, softIrq, steal] = readFileSync("/proc/stat", "latin1").split(
      / +/,
      9,
    );
    return [user, nice, system, irq, softIrq, steal].reduce((sum, hundredths) => sum + Number(hundredths) * 10_000, 0);
  } catch {
    return 0;
  }
}

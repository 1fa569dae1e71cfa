/** The delays of real cutters, power sources and boots, on a netns bench. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Delays } from "../../../hardware/model.ts";
import { callDevice, deviceMsMax } from "../cutters/deadline.ts";
import type { MachineOrder, Machines } from "../real-bench.ts";

/**
 * Carries out the command of a cutter or a power source after its delay.
 *
 * @param what names the circuit in messages
 * @throws {CutterFailure} for the share of commands that time out
 */
export async function switchSlowly(delays: Delays | undefined, what: string, act: () => Promise<void>): Promise<void> {
  if (delays === undefined) return await act();
  const isLost = Math.random() * 100 < delays.timeoutPercent;
  if (isLost) await callDevice(what, deviceMsMax.cutter, () => new Promise(() => undefined));
  await sleep(Math.random() * delays.switchingMs);
  await act();
}

/** Boards that boot when their power returns. As on a rack, `start` then resolves long before the process runs. */
export class SlowMachines implements Machines {
  readonly #machines: Machines;
  readonly #delays: Delays;
  /** The boards that are without power, or boot. */
  readonly #down = new Map<string, "off" | NodeJS.Timeout>();
  /** The end of each board's latest boot, which later actions on it wait for. */
  readonly #starts = new Map<string, Promise<void>>();

  constructor(machines: Machines, delays: Delays) {
    this.#machines = machines;
    this.#delays = delays;
  }

  get running(): readonly string[] {
    return this.#machines.running;
  }

  async kill(board: string): Promise<void> {
    await this.#starts.get(board);
    await this.#machines.kill(board);
  }

  powerOff(board: string): Promise<void> {
    return switchSlowly(this.#delays, `The power of ${board}`, async () => {
      this.#endBoot(board);
      await this.#starts.get(board);
      await this.#machines.powerOff(board);
    });
  }

  async start(board: string): Promise<void> {
    const down = this.#down.get(board);
    if (down === undefined) await this.#machines.start(board);
    else if (down === "off") await switchSlowly(this.#delays, `The power of ${board}`, async () => this.#boot(board));
  }

  pause(board: string): Promise<void> {
    return this.#machines.pause(board);
  }

  resume(board: string): Promise<void> {
    return this.#machines.resume(board);
  }

  order(action: MachineOrder): Promise<void> {
    return this.#machines.order(action);
  }

  /** Ends all boots. */
  async close(): Promise<void> {
    for (const board of this.#down.keys()) this.#endBoot(board);
    await Promise.all(this.#starts.values());
  }

  #boot(board: string): void {
    const start = (): void => {
      this.#down.delete(board);
      // A process that fails to start is reported as a death.
      this.#starts.set(
        board,
        this.#machines.start(board).catch(() => undefined),
      );
    };
    this.#down.set(board, setTimeout(start, this.#delays.bootMs));
  }

  #endBoot(board: string): void {
    const down = this.#down.get(board);
    if (down !== "off") clearTimeout(down);
    this.#down.set(board, "off");
  }
}

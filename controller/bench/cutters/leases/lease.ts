/**
 * The leases of this process: each cut is recorded in the ledger first, then renewed until the circuit is healed.
 *
 * All calls to devices pass through here, one at a time for each device, so that drivers need neither queues nor timeouts.
 */

import { thisProcess } from "../../../../device/board/disk/process-identity.ts";
import { messageOf } from "../../../../device/errors.ts";
import { CutterFailure } from "../cutter.ts";
import { abortedAfter, callDevice, retry } from "../deadline.ts";
import { type LeaseTarget, type Ledger, type LedgerEntry, nameOf, renewEntry, renewEveryMs } from "./ledger.ts";

/** Something that can be cut and healed: a cable, the messages from one board to another, or the power of a board. */
export type Circuit = {
  readonly target: LeaseTarget;
  /** Begins a message: `The cable pi-3`. */
  readonly label: string;
  /** The device that cuts it. Calls to one device run one at a time, in order. */
  readonly device: string;
  /** The ledger entry of a cut; `null` if the cut ends with the bench itself. */
  readonly entry: Omit<LedgerEntry, "owner" | "leaseMs"> | null;
  /** Whether each renewal is sent to the device, because the device heals by itself. */
  readonly isRenewed: boolean;
  /** The deadline of a call, including its wait for earlier ones that fail. */
  readonly callMsMax: number;
  cut(leaseMs: number, signal: AbortSignal): Promise<void>;
  heal(signal: AbortSignal): Promise<void>;
  /** Whether a person cuts and heals it. A request that a person did not carry out is not retried. */
  readonly isByHand: boolean;
  /** What to do if it could not be healed. */
  readonly advice: string;
};

/** A circuit that is cut or may be cut. */
export type HeldCircuit = {
  readonly circuit: Circuit;
  /** Its ledger entry. */
  readonly path: string | null;
  /** Whether it should stay cut. After a failed heal the device's own lease is not renewed, so that it heals by itself. */
  isWanted: boolean;
};

/** How long a failed heal is retried: during the run, and in `close`. */
export type RetryTimes = { readonly duringRunMs: number; readonly atCloseMs: number };

const defaultRetryTimes: RetryTimes = { duringRunMs: 3_000, atCloseMs: 10_000 };

/** Cuts and heals circuits, and renews the lease of each cut every third of its duration. */
export class LeaseKeeper {
  readonly #ledger: Ledger;
  readonly #leaseMs: number;
  readonly #log: (sentence: string) => void;
  readonly #retryTimes: RetryTimes;
  readonly #held = new Map<string, HeldCircuit>();
  /** The latest call to each device. */
  readonly #calls = new Map<string, Promise<unknown>>();
  /** How many calls to each device have succeeded. */
  readonly #completed = new Map<string, number>();
  /** The cuts whose renewal has not ended. They get no further one, so that the queue of a slow device does not grow. */
  readonly #renewing = new Set<HeldCircuit>();
  readonly #timer: NodeJS.Timeout;
  #isClosed = false;

  constructor(ledger: Ledger, leaseMs: number, log: (sentence: string) => void, retryTimes = defaultRetryTimes) {
    this.#ledger = ledger;
    this.#leaseMs = leaseMs;
    this.#log = log;
    this.#retryTimes = retryTimes;
    this.#timer = setInterval(() => this.#renewAll(), renewEveryMs(leaseMs));
  }

  /** The circuits that are cut or may be cut. */
  get held(): readonly HeldCircuit[] {
    return [...this.#held.values()];
  }

  /** Cuts a circuit. If it is already cut, the new direction and lease replace the old ones. @throws {CutterFailure} */
  async cut(circuit: Circuit): Promise<void> {
    const key = nameOf(circuit.target);
    await this.call(circuit, async (signal) => {
      if (this.#isClosed) throw new CutterFailure(`${circuit.label} was not cut, because its cutter is closed.`);
      const before = this.#held.get(key)?.path ?? null;
      const path = await this.#recordCut(circuit);
      // From now on the circuit counts as cut, also after an error, until the device confirms that it is whole.
      this.#held.set(key, { circuit, path, isWanted: true });
      if (before !== null) await this.#ledger.remove(before);
      try {
        await circuit.cut(this.#leaseMs, signal);
      } catch (error) {
        await this.#heal(circuit, abortedAfter(circuit.callMsMax)).catch((second) => {
          this.#log(`${circuit.label}: ${messageOf(second)}`);
        });
        throw error;
      }
    });
  }

  /** Heals a circuit, with retries. @throws {CutterFailure} if the device does not confirm that it is whole. */
  async heal(circuit: Circuit, retryMs = this.#retryTimes.duringRunMs): Promise<void> {
    let failed: HeldCircuit | null | undefined;
    const attempt = () =>
      this.call(circuit, async (signal) => {
        const held = this.#held.get(nameOf(circuit.target)) ?? null;
        // Other calls run between two attempts. What one of them has cut since then stays cut.
        if (failed !== undefined && held !== failed) return;
        failed = held;
        await this.#heal(circuit, signal);
      });
    await retry(attempt, circuit.isByHand ? 0 : retryMs);
  }

  /**
   * Calls the device of a circuit after all earlier calls to it have ended.
   *
   * @throws {CutterFailure} if the call fails, or has not ended within `callMsMax`
   */
  call<Value>(
    circuit: Pick<Circuit, "device" | "label" | "callMsMax">,
    act: (signal: AbortSignal) => Promise<Value>,
  ): Promise<Value> {
    const completed = (): number => this.#completed.get(circuit.device) ?? 0;
    const enqueue = (signal: AbortSignal): Promise<Value> => {
      const call = (this.#calls.get(circuit.device) ?? Promise.resolve()).then(() => {
        signal.throwIfAborted();
        return act(signal);
      });
      this.#calls.set(
        circuit.device,
        call.then(() => this.#completed.set(circuit.device, completed() + 1)).catch(() => undefined),
      );
      return call;
    };
    return callDevice(circuit.label, circuit.callMsMax, enqueue, completed);
  }

  /** Heals all circuits. Resolves with one sentence for each that is still cut: what it is and what to do. */
  async close(): Promise<readonly string[]> {
    clearInterval(this.#timer);
    this.#isClosed = true;
    const leftovers = [...this.#calls].map(async ([device, lastCall]) => {
      // It may still cut.
      await lastCall;
      const circuits = this.held.flatMap(({ circuit }) => (circuit.device === device ? [circuit] : []));
      return await Promise.all(circuits.map((circuit) => this.#healAtClose(circuit)));
    });
    return (await Promise.all(leftovers)).flat().filter((sentence) => sentence !== null);
  }

  /** Returns a sentence if the circuit is still cut, otherwise `null`. */
  async #healAtClose(circuit: Circuit): Promise<string | null> {
    try {
      await this.heal(circuit, this.#retryTimes.atCloseMs);
      return null;
    } catch (error) {
      const sentence = `${circuit.label} is still cut: ${messageOf(error)} ${circuit.advice}`;
      if (!circuit.isByHand) return sentence;
      // The person was asked and left the cable out, so the bench has not failed.
      this.#log(sentence);
      return null;
    }
  }

  async #recordCut({ entry }: Circuit): Promise<string | null> {
    return entry === null ? null : this.#ledger.add({ ...entry, owner: await thisProcess(), leaseMs: this.#leaseMs });
  }

  async #heal(circuit: Circuit, signal: AbortSignal): Promise<void> {
    const held = this.#held.get(nameOf(circuit.target));
    if (held !== undefined) held.isWanted = false;
    await circuit.heal(signal);
    // Before the circuit is forgotten: the cut healer ends a process that does not renew all of its entries.
    const path = held?.path ?? null;
    if (path !== null) await this.#ledger.remove(path);
    this.#held.delete(nameOf(circuit.target));
  }

  #renewAll(): void {
    for (const held of this.#held.values()) void this.#renew(held);
  }

  /** Renews the ledger entry at once: a call to the device may take longer than a lease. */
  async #renew(held: HeldCircuit): Promise<void> {
    const { circuit, path } = held;
    const isHeld = (): boolean => held.isWanted && this.#held.get(nameOf(circuit.target)) === held;
    try {
      if (path !== null) await renewEntry(path);
    } catch (error) {
      if (!isHeld()) return;
      this.#log(`${circuit.label} will be healed, because its lease cannot be renewed: ${messageOf(error)}`);
      await this.heal(circuit).catch((second) => this.#log(messageOf(second)));
      return;
    }
    if (!circuit.isRenewed || !held.isWanted || this.#renewing.has(held)) return;
    this.#renewing.add(held);
    try {
      await this.call(circuit, async (signal) => {
        if (isHeld()) await circuit.cut(this.#leaseMs, signal);
      });
    } catch (error) {
      this.#log(`${circuit.label} may heal by itself, because its lease was not renewed: ${messageOf(error)}`);
    }
    this.#renewing.delete(held);
  }
}

/** Deadlines and retries of calls to devices. `callDevice` and `abortedAfter` multiply their time by `ADRIFT_PATIENCE`. */

import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../device/errors.ts";
import { patient, slowAdvice } from "../../base/patience.ts";
import { CutterFailure, type OpenCutter } from "./cutter.ts";

/** The deadline for opening a device. An Arduino restarts when its port is opened, and may need 12 s until Firmata answers. */
export const openMsMax = 15_000;

/** The deadline of a call to a device. A switch may need seconds for a change, and SSH 5 s for the lookup of a name. */
export const deviceMsMax = { cutter: 10_000, powerSource: 10_000 } as const;

/** The error of a driver says more about the cause than a timeout, so it has this long to arrive. */
const abortMsMax = 200;

/** A deadline passes in steps, so that a stall of this process takes only one of them. */
const deadlineSteps = 50;

/**
 * Calls a device. Aborts the signal after `msMax`, and then rejects even if the call does not end.
 *
 * @param what names the device or the circuit in messages
 * @param progress counts the calls that the device has completed. The time starts again with each, so a queue does not use it up.
 * @throws {CutterFailure}
 */
export function callDevice<Value>(
  what: string,
  msMax: number,
  call: (signal: AbortSignal) => Promise<Value>,
  progress: () => number = () => 0,
): Promise<Value> {
  const deadline = new AbortController();
  return new Promise((resolve, reject) => {
    let steps = 0;
    let completed = progress();
    const timer = setInterval(() => {
      steps = progress() === completed ? steps + 1 : 0;
      completed = progress();
      if (steps < deadlineSteps) return;
      clearInterval(timer);
      const failure = new CutterFailure(
        `${what}: no answer within ${patient(msMax) / 1_000} s. Is the device connected, and not in use by another program? ${slowAdvice()}`,
      );
      deadline.abort(failure);
      setTimeout(reject, abortMsMax, failure);
    }, patient(msMax) / deadlineSteps);
    call(deadline.signal)
      .then(resolve, (error) => reject(error instanceof CutterFailure ? error : new CutterFailure(messageOf(error))))
      .finally(() => clearInterval(timer));
  });
}

/** Like `AbortSignal.timeout`, whose signal never aborts if only `AbortSignal.any` refers to it and it is garbage collected. */
export function abortedAfter(ms: number): AbortSignal {
  const deadline = new AbortController();
  setTimeout(() => deadline.abort(new DOMException("The operation timed out", "TimeoutError")), patient(ms)).unref();
  return deadline.signal;
}

/** Closes a cutter, within a limited time. */
export async function closeCutter(cutter: OpenCutter): Promise<void> {
  await callDevice(cutter.name, deviceMsMax.cutter, () => cutter.close()).catch(() => undefined);
}

/** Waits for a promise until the signal is aborted, and then rejects with its reason. The work behind it continues. */
export function untilAborted<Value>(promise: Promise<Value>, signal: AbortSignal): Promise<Value> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}

/** Retries with increasing pauses. No attempt starts later than `forMs` after the call. */
export async function retry<Value>(attempt: () => Promise<Value>, forMs: number): Promise<Value> {
  const untilMs = performance.now() + forMs;
  for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() + pauseMs >= untilMs) throw error;
    }
    await sleep(pauseMs);
  }
}

const firstPauseMs = 50;
const pauseMsMax = 2_000;

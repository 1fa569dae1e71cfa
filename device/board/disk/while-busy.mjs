// Windows refuses to rename or remove a file while a virus scanner has it open. Other systems see that too, on WSL's /mnt/c and on
// network drives. This is JavaScript because the compiler of a checkout needs it.
import { setTimeout as sleep } from "node:timers/promises";

const busyCodes = ["EPERM", "EACCES", "EBUSY"];
const pausesMs = [1, 5, 10, 25, ...Array(60).fill(50)];

/**
 * Repeats a rename or a removal for three seconds while the file may be open, and then throws its error.
 *
 * @template Result
 * @param {() => Promise<Result>} change
 */
export async function retryWhileBusy(change) {
  for (const pauseMs of pausesMs) {
    try {
      return await change();
    } catch (error) {
      if (!busyCodes.includes(error.code)) throw error;
    }
    await sleep(pauseMs);
  }
  return await change();
}

/**
 * Like `retryWhileBusy`, but blocks the thread.
 *
 * @template Result
 * @param {() => Result} change
 */
export function retryWhileBusySync(change) {
  for (const pauseMs of pausesMs) {
    try {
      return change();
    } catch (error) {
      if (!busyCodes.includes(error.code)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
  }
  return change();
}

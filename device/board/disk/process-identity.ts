/** Identifies processes unambiguously, although process ids are reused. */

import { readFile } from "node:fs/promises";
import { errorCode } from "../../errors.ts";
import { isObject, parseJson } from "../../json.ts";

/** The identity of a process on this machine. */
export type ProcessIdentity = {
  readonly pid: number;
  /** The process's start in ticks since the machine's start, and the id of that start; `null` except on Linux. */
  readonly start: { readonly ticks: string; readonly machineStart: string } | null;
};

/** Returns the identity of this process. */
export async function thisProcess(): Promise<ProcessIdentity> {
  const machineStart = await machineStartNow();
  const state = await readProcess(process.pid);
  return {
    pid: process.pid,
    start: machineStart === null || state === null ? null : { ticks: state.startTicks, machineStart },
  };
}

/** Whether this process still runs. A killed process counts as running until its last write to the disk has ended. */
export async function isAlive({ pid, start }: ProcessIdentity): Promise<boolean> {
  const machineStart = await machineStartNow();
  if (start !== null && machineStart !== null) {
    if (start.machineStart !== machineStart) return false;
    const state = await readProcess(pid);
    if (state !== null) return state.startTicks === start.ticks && !state.hasEnded;
  }
  return isProcessIdInUse(pid);
}

/** Parses an identity from JSON. Returns `null` if the text is invalid. */
export function parseIdentity(text: string): ProcessIdentity | null {
  const value = parseJson(text);
  if (!isObject(value)) return null;
  const { pid, start } = value;
  if (typeof pid !== "number" || !Number.isSafeInteger(pid) || pid <= 0) return null;
  if (start === null) return { pid, start };
  if (!isObject(start)) return null;
  const { ticks, machineStart } = start;
  return typeof ticks === "string" && typeof machineStart === "string" ? { pid, start: { ticks, machineStart } } : null;
}

type ProcessState = { readonly startTicks: string; readonly hasEnded: boolean };

/** Reads a process's state from /proc; `null` if there is no such process, or on other systems than Linux. */
async function readProcess(pid: number): Promise<ProcessState | null> {
  let text: string;
  try {
    text = await readFile(`/proc/${pid}/stat`, "utf8");
  } catch {
    return null;
  }
  // The name in parentheses may contain spaces and parentheses, so the fields are counted from the state, the third
  // field.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const [state = ""] = fields;
  const threads = Number(fields[17]);
  // A killed process has not ended while one of its threads still waits for the disk.
  return { startTicks: fields[19] ?? "", hasEnded: (state === "Z" || state === "X") && threads <= 1 };
}

/** The id of this machine's current start; `null` on other systems than Linux. */
async function machineStartNow(): Promise<string | null> {
  try {
    return (await readFile("/proc/sys/kernel/random/boot_id", "utf8")).trim();
  } catch {
    return null;
  }
}

/** Whether a process has this id, even one of another user. */
export function isProcessIdInUse(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return errorCode(error) !== "ESRCH";
  }
}

/**
 * Fences: a command may name the node with which its client holds a lock, and the change that created that node, its
 * token. The command takes effect only while that node exists. All machines share one log, so this is exact, however
 * late the command arrives.
 */

import { isCount, isObject, type Json, objectOr } from "../json.ts";
import type { Machine, MachineResult } from "./machine.ts";

/** The beginning of each refusal of a command whose client no longer holds its lock. */
export const lockIsLost = "The lock is lost";

/** Returns what is wrong with the fence of a command, or `null` if it is valid or absent. */
export function checkFence(command: Json): string | null {
  const fence = fenceOf(command);
  if (fence === undefined) return null;
  const { path, czxid } = objectOr(fence);
  return typeof path === "string" && isCount(czxid) ? null : 'A fence needs "path" and "czxid", the token.';
}

/** Returns the refusal of a command whose client no longer holds its lock; otherwise `null`. */
export function refusedByFence(command: Json, tree: Machine | undefined): MachineResult | null {
  const problem = checkFence(command);
  if (problem !== null) return { ok: false, error: problem };
  const fence = fenceOf(command);
  if (!isObject(fence)) return null;
  const answer = tree?.query({ ...fence, op: "isHolder" });
  if (answer?.ok === true && answer.value === true) return null;
  const { path, czxid } = fence;
  return { ok: false, error: `${lockIsLost}: ${path} with the token ${czxid} no longer exists.` };
}

function fenceOf(command: Json): Json | undefined {
  return isObject(command) ? command["fence"] : undefined;
}

/**
 * Refusals by the leader. It logs one in the place of a command that it does not admit, so that the session stores the
 * refusal as the answer to that request. The entry names a machine that does not exist, so earlier versions refuse it too.
 */

import type { Json } from "../json.ts";
import type { SessionCommand } from "./log-command.ts";
import type { MachineResult } from "./machine.ts";

/** The name of the machine in a refusal. Its command is a key of `refusalErrors`. */
export const refusalName = "refusal";

/** The error for each reason. */
export const refusalErrors = {
  full: "The cluster is full: this write would exceed its quota. Delete data, or raise the quota.",
  answers: "The cluster stores too many answers for this session. Wait for earlier commands, and raise firstPending.",
} as const;

/** The entry that takes the place of a command. */
export function refusalOf(entry: SessionCommand, reason: keyof typeof refusalErrors): SessionCommand {
  return { ...entry, machine: refusalName, command: reason };
}

/** The answer to a refusal. */
export function refusedFor(reason: Json): MachineResult {
  return { ok: false, error: reason === "answers" ? refusalErrors.answers : refusalErrors.full };
}

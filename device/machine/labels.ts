/** The label that a data folder needs for the content of machines: see `docs/reference/formats.md`. */

import { isList, isObject, parseJson } from "../json.ts";
import { machineOfCommand } from "./log-command.ts";

/** The machines that came after format 2, with their formats. Versions with the label 1 may skip their entries. */
const formats: ReadonlyMap<string, number> = new Map([
  ["cache", 3],
  ["topics", 3],
  ["groups", 3],
]);

/** The labels for commands in the log, and for snapshots by their first part. */
export const contentLabels = {
  max: Math.max(...formats.values()),
  ofCommand: (data: string): number => formats.get(machineOfCommand(data) ?? "") ?? 1,
  ofSnapshot: (firstPart: string): number =>
    Math.max(1, ...machinesOfSnapshot(firstPart).map((machine) => formats.get(machine) ?? 1)),
} as const;

/** The machines that the first line of a snapshot names. */
export function machinesOfSnapshot(firstPart: string): readonly string[] {
  const head = parseJson(firstPart.split("\n", 1)[0] ?? "");
  return isObject(head) && isList(head["machines"]) ? head["machines"].map(String) : [];
}

/** Calls to the machine `tree`, and their results. */

import { needsPassword } from "../../error-marks.ts";
import { type Json, type JsonObject, listOr, objectOr } from "../../json.ts";
import type { ReadMode } from "../../transport/protocol.ts";
import type { Call, CallOutcome } from "../client.ts";

/** Creates a command, whose steps are executed in order, each on its own. */
export function treeCommand(steps: readonly JsonObject[]): Call {
  return { kind: "command", machine: "tree", command: { steps } };
}

/** Creates a query. */
export function treeQuery(query: JsonObject, mode: ReadMode = "linearizable"): Call {
  return { kind: "query", machine: "tree", query, mode };
}

/** The results of a command's steps. */
export function stepResultsOf(result: Json): readonly JsonObject[] {
  const { results = [] } = objectOr(result);
  return listOr(results).map(objectOr);
}

/** The number of a step's error; 0 if there is none. */
export function errorOf({ error }: JsonObject = {}): number {
  return typeof error === "number" ? error : 0;
}

/** Whether a query was refused because its node may be read only with a password. A repetition would not help. */
export function isUnreadable(outcome: CallOutcome): boolean {
  return outcome.type === "fail" && outcome.error.includes(needsPassword);
}

/** The errors that callers handle, with ZooKeeper's numbers. */
export const treeError = {
  noNode: -101,
  noPermission: -102,
  nodeExists: -110,
  notEmpty: -111,
  sessionExpired: -112,
} as const;

/** Describes an error. */
export function treeErrorText(error: number): string {
  return errorTexts.get(error) ?? `The tree refused it with the error ${error}.`;
}

const errorTexts: ReadonlyMap<number, string> = new Map([
  [-8, "No node can have this path, or this one always exists."],
  [treeError.noNode, "There is no such node."],
  [treeError.noPermission, "This client lacks the permission."],
  [-103, "The node has another version."],
  [-108, "A node that ends with a session cannot have children."],
  [treeError.nodeExists, "The node exists already."],
  [treeError.notEmpty, "The node has children."],
  [treeError.sessionExpired, "The session has expired."],
  [-118, "The session belongs to another client."],
  [-125, "The cluster is full: this write would exceed its quota. Delete data, or raise the quota."],
]);

/** The steps that create all nodes above `path` which do not exist. Errors of nodes that exist can be ignored. */
export function parentSteps(path: string): readonly JsonObject[] {
  const names = path.split("/").slice(1, -1);
  return names.map((_, at) => ({ op: "create", path: `/${names.slice(0, at + 1).join("/")}`, data: "" }));
}

/**
 * The commands of the machine `tree`.
 *
 * A command has steps, which run in order and succeed or fail independently: one command of a gateway contains the
 * requests of thousands of clients. Each step has a zxid of its own.
 */

import { isCount, isList, isObject, isText, type Json, objectOr } from "../../json.ts";
import type { TreeError } from "./errors.ts";
import type { Acl, AclEntry, Identity, NodeData } from "./node.ts";

/** A command: steps to execute in order. */
export type TreeCommand = { readonly steps: readonly Step[] };

/** An operation on one node. */
export type Operation =
  | {
      readonly op: "create";
      readonly path: string;
      readonly data: NodeData;
      /** If omitted, everything is permitted to everyone. */
      readonly acl?: Acl;
      /** If omitted, the node is persistent. */
      readonly kind?: "ephemeral" | "container" | "ttl";
      /** Appends a sequence number to the name: the number of children ever created under the parent. */
      readonly sequential?: true;
      /** For a node of the kind `ttl`. */
      readonly ttlMs?: number;
    }
  /** A version of -1 matches all versions. */
  | { readonly op: "delete"; readonly path: string; readonly version: number }
  | { readonly op: "setData"; readonly path: string; readonly data: NodeData; readonly version: number }
  | { readonly op: "setAcl"; readonly path: string; readonly acl: Acl; readonly version: number }
  /**
   * Fails unless the node exists with this version. Useful only within `multi`. With `full` it always fails: the leader
   * has put it in the place of an operation that would exceed the cluster's quota.
   */
  | { readonly op: "check"; readonly path: string; readonly version: number; readonly full?: true };

/** One step. `session` is the zxid of the step that opened the session. */
export type Step =
  /** Opens a session. It belongs to the client of the command, and only that client's steps may use it. */
  | {
      readonly op: "open";
      readonly timeoutMs: number;
      /** A secret with which another client can take the session over. */
      readonly password: string;
      readonly identities: readonly Identity[];
    }
  /** Takes a session over, with the identities of the new connection. */
  | {
      readonly op: "move";
      readonly session: number;
      readonly timeoutMs: number;
      readonly password: string;
      readonly identities: readonly Identity[];
    }
  /** Ends a session and deletes its ephemeral nodes. */
  | { readonly op: "close"; readonly session: number }
  /** Adds an identity to the session until it moves. */
  | { readonly op: "identify"; readonly session: number; readonly identity: Identity }
  /** Executes all operations or none. */
  | { readonly op: "multi"; readonly session?: number; readonly operations: readonly Operation[] }
  /** Sets how long the ephemeral children of a node remain when their session expires. */
  | { readonly op: "setLockDelay"; readonly session?: number; readonly path: string; readonly delayMs: number }
  /** Without a session, an operation has no identity, and cannot create an ephemeral node. */
  | (Operation & { readonly session?: number });

/** The result of an operation: an error, or the path of a new node, or nothing. */
export type OperationResult = { readonly error?: TreeError; readonly path?: string };

/** The result of a step. A failed multi has no error of its own, only the results of its operations. */
export type StepResult =
  OperationResult | { readonly session: number } | { readonly operations: readonly OperationResult[] };

/** The result of a command. `zxid` is that of the first step; each further step has the next one. */
export type TreeCommandResult = { readonly zxid: number; readonly results: readonly StepResult[] };

/** The cleanup that the leader proposes as time passes. Each item is checked again when it is applied. */
export type TreeUpkeep = {
  /** Sessions that have expired. */
  readonly expire: readonly number[];
  /** Nodes whose lifetime may have ended. */
  readonly remove: readonly string[];
  /** The leader has measured that their time has passed, unless they changed after this zxid. Absent: the entry's time decides. */
  readonly unchangedSince?: number;
};

/** The longest lock-delay, as in Chubby and Consul. */
const lockDelayMsMax = 60_000;

/** Returns what is wrong with a command, or `null`. Paths are checked later, by each operation. */
export function checkTreeCommand(command: Json): string | null {
  const { steps } = objectOr(command);
  if (!isList(steps) || steps.length === 0 || steps.length > stepsMax) {
    return `A command of the tree needs "steps", a list of 1 to ${stepsMax}.`;
  }
  const wrong = steps.findIndex((step) => !isStep(step));
  return wrong === -1 ? null : `"steps[${wrong}]" is not a step that this version of Adrift knows.`;
}

/** The maximum number of steps in a command. */
export const stepsMax = 16_384;

/** Whether a value has the shape of `TreeUpkeep`. */
export function isTreeUpkeep(command: Json): command is TreeUpkeep {
  const { expire, remove, unchangedSince = 0 } = objectOr(command);
  return isList(expire) && expire.every(isCount) && isList(remove) && remove.every(isText) && isCount(unchangedSince);
}

function isStep(step: Json): boolean {
  if (!isObject(step) || !(step["session"] === undefined || isCount(step["session"]))) return false;
  const { op, session, timeoutMs, password, identities, identity, operations, path, delayMs } = step;
  switch (op) {
    case "open":
      return isCount(timeoutMs) && isText(password) && isIdentities(identities);
    case "move":
      return isCount(session) && isCount(timeoutMs) && isText(password) && isIdentities(identities);
    case "close":
      return isCount(session);
    case "identify":
      return isCount(session) && isIdentity(identity);
    case "multi":
      return isList(operations) && operations.every(isOperation);
    case "setLockDelay":
      return isText(path) && isCount(delayMs) && delayMs <= lockDelayMsMax;
    default:
      return isOperation(step);
  }
}

function isOperation(operation: Json): boolean {
  const { op, path, data, acl, kind, sequential, ttlMs, version } = objectOr(operation);
  if (!isText(path)) return false;
  switch (op) {
    case "create":
      return isData(data) && isCreation(kind, ttlMs) && isOptional(sequential, true) && isAcl(acl ?? []);
    case "delete":
    case "check":
      return isVersion(version);
    case "setData":
      return isData(data) && isVersion(version);
    case "setAcl":
      return isAcl(acl) && isVersion(version);
    default:
      return false;
  }
}

function isCreation(kind: Json | undefined, ttlMs: Json | undefined): boolean {
  if (kind === "ttl") return isCount(ttlMs);
  return ttlMs === undefined && (kind === undefined || kind === "ephemeral" || kind === "container");
}

function isOptional(value: Json | undefined, only: Json): boolean {
  return value === undefined || value === only;
}

function isVersion(value: Json | undefined): boolean {
  return typeof value === "number" && Number.isSafeInteger(value);
}

/** Whether a value is `NodeData`. */
export function isData(value: Json | undefined): value is NodeData {
  // Text must be ASCII, so that its length equals its size in bytes.
  if (value === null || typeof value === "string") return value === null || !/[\u0080-\uffff]/.test(value);
  const { base64, ...rest } = objectOr(value);
  return isText(base64) && base64.length % 4 === 0 && Object.keys(rest).length === 0;
}

/** Whether a value is an `Acl`. */
export function isAcl(value: Json | undefined): value is readonly AclEntry[] {
  return isList(value) && value.every((entry) => isList(entry) && entry.length === 3 && isAclEntry(entry));
}

function isAclEntry([permissions, scheme, id]: readonly Json[]): boolean {
  return isVersion(permissions) && isText(scheme) && isText(id);
}

/** Whether a value is a list of identities. */
export function isIdentities(value: Json | undefined): value is readonly Identity[] {
  return isList(value) && value.every(isIdentity);
}

function isIdentity(value: Json | undefined): value is Identity {
  return isList(value) && value.length === 2 && value.every(isText);
}

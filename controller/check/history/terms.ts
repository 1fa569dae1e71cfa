/** The `terms` of a history of logs: what the system's settings and the faults allow. Without them, nothing is allowed. */

import { isObject, type Json } from "../../../device/json.ts";

/** The exceptions to the rules for logs. Plain JSON. */
export type Terms = {
  /** Whether a retry may append a record again. */
  readonly repeats: boolean;
  /** Whether retention, compaction or a client removes records, so that the absence of one shows nothing. */
  readonly deletes: boolean;
  /** Of those that cover an answer, the first counts. */
  readonly losses: readonly AllowedLoss[];
  /** Why records may be missing before the start of a log. It allows nothing, and completes "pi-1 acknowledged them ...". */
  readonly deletionCause?: string;
};

/** The logs may lose the records that were acknowledged in a period. */
export type AllowedLoss = {
  readonly fromUs: number;
  readonly toUs: number;
  /** Only what this board has acknowledged. */
  readonly board?: string;
  /** Also the records that consumers have read in this period. */
  readonly read?: boolean;
  /** Such a loss makes the verdict `unknown`. */
  readonly doubtful?: boolean;
  /** Completes "pi-1 acknowledged them ...". */
  readonly cause: string;
};

/** The terms of a history that names none. */
export const strictTerms: Terms = { repeats: false, deletes: false, losses: [] };

/** Whether a parsed field has the form of `Terms`. */
export function isTerms(value: Json | undefined): value is Terms {
  if (!isObject(value)) return false;
  const { repeats, deletes, losses, deletionCause = "" } = value;
  if (typeof deletionCause !== "string") return false;
  return typeof repeats === "boolean" && typeof deletes === "boolean" && Array.isArray(losses) && losses.every(isLoss);
}

function isLoss(value: Json): boolean {
  if (!isObject(value)) return false;
  const { fromUs, toUs, cause, board = "", read = false, doubtful = false } = value;
  const types = [fromUs, toUs, cause, board, read, doubtful].map((field) => typeof field);
  return types.join() === "number,number,string,string,boolean,boolean";
}

/**
 * The first record of a segment: the owner of the log and the state at the end of the previous segment, so that earlier
 * segments can be removed once a snapshot covers their entries.
 */

import { type ClusterIdentity, parseIdentity } from "../cluster-identity.ts";
import { isCount, isObject } from "../json.ts";
import type { HardState, LogIndex, Term } from "../raft/types.ts";
import { type BootRecord, parseBootRecord } from "./boot-record.ts";
import { parseHardState } from "./parse.ts";

/** A segment's header. */
export type SegmentHeader = {
  readonly owner: BootRecord;
  readonly hardState: HardState;
  /** The end of the log before this segment. */
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  readonly founding?: ClusterIdentity;
};

/** Parses a header; `null` if `value` is not one. */
export function parseSegmentHeader(value: unknown): SegmentHeader | null {
  if (!isObject(value)) return null;
  const { lastIndex, lastTerm } = value;
  const owner = parseBootRecord(value["owner"]);
  const hardState = parseHardState(value["hardState"]);
  if (owner === null || hardState === null || !isCount(lastIndex) || !isCount(lastTerm)) return null;
  const founding = parseIdentity(value["founding"]);
  if (founding === null && value["founding"] !== undefined) return null;
  return { owner, hardState, lastIndex, lastTerm, ...(founding && { founding }) };
}

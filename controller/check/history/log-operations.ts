/** The arguments and results of the operations on logs of records. */

import { isCount, isObject, type Json } from "../../../device/json.ts";

/** A member of a group, in one generation. */
export type Member = { readonly group: string; readonly generation: number };

/** The argument of a `poll`. Without a member, it is part of the final read. */
export type PollArgument = { readonly from: number; readonly isReset: boolean; readonly member: Member | null };

/** An offset, and the record there. */
export type PolledRecord = readonly [offset: number, record: Json];

/** Whether the operation's `key` is the name of a log. */
export function isOnLog({ op }: { readonly op: string }): boolean {
  return op === "send" || op === "poll" || op === "commit";
}

/** `null` if this is not the argument of a `poll`. */
export function pollIn(value: Json | undefined): PollArgument | null {
  if (!isObject(value) || !isCount(value["from"])) return null;
  const member = memberIn(value);
  if (member === null && value["group"] !== undefined) return null;
  return { from: value["from"], isReset: value["reset"] === true, member };
}

/** `null` if this is not the argument of a `commit`. */
export function commitIn(value: Json | undefined): (Member & { readonly offset: number }) | null {
  const member = memberIn(value);
  return member !== null && isObject(value) && isCount(value["offset"]) ? { ...member, offset: value["offset"] } : null;
}

/** Whether this is the result of a `poll`. */
export function isRecordList(result: Json | undefined): result is readonly PolledRecord[] {
  return Array.isArray(result) && result.every((each) => Array.isArray(each) && each.length === 2 && isCount(each[0]));
}

function memberIn(value: Json | undefined): Member | null {
  if (!isObject(value)) return null;
  const { group, generation } = value;
  return typeof group === "string" && isCount(generation) ? { group, generation } : null;
}

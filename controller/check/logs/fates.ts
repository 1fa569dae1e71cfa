/**
 * Finds what became of the records of one log. An answer that places a record at an offset is undone if the final read
 * shows that the log no longer has it there.
 */

import type { Json } from "../../../device/json.ts";
import { keyOf } from "../../../device/node/exact-json.ts";
import { isRecordList, pollIn } from "../history/log-operations.ts";
import type { Operation } from "../history/operations.ts";
import type { AllowedLoss, Terms } from "../history/terms.ts";

/** An answer's statement that an offset holds a record. `key` is equal for equal records. */
export type Sighting = { readonly offset: number; readonly record: Json; readonly key: string; readonly by: Operation };

/** A sighting that no longer holds. */
export type Undone = Sighting & {
  /** The answer that shows this. */
  readonly shownBy: Operation;
  /** `null` if the terms do not allow it. */
  readonly allowed: AllowedLoss | null;
  /** Whether this is the acknowledgement of a record that the log has nowhere. */
  readonly isLost: boolean;
};

/** What the answers show about one log. */
export type Fates = {
  readonly log: string;
  readonly operations: readonly Operation[];
  readonly undone: readonly Undone[];
  /** The answers that are undone or, by the terms, may be. They need not agree with the others. */
  readonly uncertain: ReadonlySet<Operation>;
  /** The acknowledged sends, and those of them that the final read has not reached. */
  readonly acknowledged: readonly Operation[];
  readonly unread: readonly Operation[];
  /** How often the log has a record again, at another offset. */
  readonly repeated: number;
};

/** @param operations All operations on the log, in the order of their invocations. */
export function fatesOf(log: string, operations: readonly Operation[], terms: Terms): Fates {
  const sightings = operations.flatMap(sightingsOf);
  const final = readFinal(sightings, operations);
  const uncertain = new Set<Operation>();
  const certain = new Map<number, Sighting>();
  const unread: Operation[] = [];
  const suspects: (Sighting & { readonly allowed: AllowedLoss | null; readonly proof: Operation | null })[] = [];
  for (const sighting of sightings) {
    const { offset, key, by } = sighting;
    const there = final.at.get(offset);
    if (there?.key === key || isFinal(by)) {
      certain.set(offset, sighting);
      continue;
    }
    const isPassed = offset <= final.lastOffset || (by.completeLine ?? 0) < final.latestSendLine;
    const proof = there?.by ?? (isPassed && !terms.deletes ? final.lastPoll : null);
    const allowed = allowedLossOf(by, terms);
    if (!isPassed && by.op === "send") unread.push(by);
    if (proof === null && allowed === null) certain.set(offset, sighting);
    else {
      uncertain.add(by);
      suspects.push({ ...sighting, allowed, proof });
    }
  }
  const kept = new Set([...certain.values()].map(({ key }) => key));
  const undone = suspects.flatMap(({ proof, ...suspect }) => {
    // Before the final read, an answer that cannot be undone is proof too.
    const other = certain.get(suspect.offset);
    const shownBy = proof ?? (other?.key === suspect.key ? undefined : other?.by);
    return shownBy === undefined
      ? []
      : [{ ...suspect, shownBy, isLost: suspect.by.op === "send" && !kept.has(suspect.key) }];
  });
  const acknowledged = operations.filter(({ op, outcome }) => op === "send" && outcome === "ok");
  return { log, operations, undone, uncertain, acknowledged, unread, repeated: certain.size - kept.size };
}

/** What an answer says about offsets. */
export function sightingsOf(by: Operation): readonly Sighting[] {
  const { op, value = null, result } = by;
  if (op === "send" && typeof result === "number") return [{ offset: result, record: value, key: keyOf(value), by }];
  if (op !== "poll" || !isRecordList(result)) return [];
  return result.map(([offset, record]) => ({ offset, record, key: keyOf(record), by }));
}

function isFinal({ op, value }: Operation): boolean {
  return op === "poll" && pollIn(value)?.member === null;
}

/** The final read has passed an answer if it has reached a higher offset, or a record that was sent after that answer. */
function readFinal(sightings: readonly Sighting[], operations: readonly Operation[]) {
  const at = new Map<number, Sighting>();
  let last: Sighting | null = null;
  for (const sighting of sightings) {
    if (!isFinal(sighting.by)) continue;
    at.set(sighting.offset, sighting);
    if (sighting.offset >= (last?.offset ?? 0)) last = sighting;
  }
  const keys = new Set([...at.values()].map(({ key }) => key));
  const latestSend = operations.findLast(({ op, value = null }) => op === "send" && keys.has(keyOf(value)));
  return {
    at,
    lastOffset: last?.offset ?? -1,
    lastPoll: last?.by ?? null,
    latestSendLine: latestSend?.invokeLine ?? 0,
  };
}

/** The term that allows the loss of what an operation has stored or read; `null` if none does. */
export function allowedLossOf(
  { op, board, invokedAtUs, completedAtUs }: Operation,
  { losses }: Terms,
): AllowedLoss | null {
  const covers = (loss: AllowedLoss): boolean =>
    invokedAtUs <= loss.toUs &&
    (completedAtUs ?? invokedAtUs) >= loss.fromUs &&
    (loss.board ?? board) === board &&
    (op === "send" || loss.read === true);
  return losses.find(covers) ?? null;
}

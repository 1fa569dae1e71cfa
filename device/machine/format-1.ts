/**
 * The state in snapshots of format 1. It is one JSON object, cut into parts at any place:
 * `{"index":12,"timeMs":1500,"sessions":[...],"machines":[["kv",[...]]]}`.
 */

import { isList, type Json, objectOr, toAsciiJson } from "../json.ts";

/** Receives the lines of a snapshot in today's format, in order. */
export type RestoreLines = (lines: Iterable<string>, isLast: boolean) => void;

/** Creates a receiver of the parts of one snapshot, in either format. It throws if they are invalid. */
export function acceptingFormat1(
  restore: RestoreLines,
): (part: { readonly data: string; readonly isLast: boolean }) => void {
  let isFormat1: boolean | null = null;
  let text = "";
  return ({ data, isLast }) => {
    isFormat1 ??= /^\{"index":\d+,"timeMs":\d+,"sessions":/.test(data);
    if (!isFormat1) {
      restore(data.split("\n"), isLast);
      return;
    }
    text += data;
    if (isLast) restore(linesOf(JSON.parse(text)), true);
  };
}

function* linesOf(state: Json): Generator<string> {
  const { index = null, timeMs = null, sessions, machines } = objectOr(state);
  const states = listOf(machines).map(listOf);
  yield toAsciiJson({ index, timeMs, machines: states.map(([name = null]) => name) });
  for (const item of listOf(sessions)) {
    const { answers, ...session } = objectOr(item);
    for (const each of [session, ...listOf(answers)]) yield toAsciiJson(["sessions", each]);
  }
  for (const [name = null, items] of states) for (const item of listOf(items)) yield toAsciiJson([name, item]);
}

function listOf(value: Json | undefined): readonly Json[] {
  if (isList(value)) return value;
  throw new Error(`This is not a list of a snapshot in format 1: ${toAsciiJson(value ?? null).slice(0, 40)}.`);
}

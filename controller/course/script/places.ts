/** Maps positions in the compiled script to the learner's source lines. */

/** Maps a 1-based position in the script to a place such as `tell.ts:12`; `null` if it has no source line. */
export type PlaceFinder = (line: number, column: number) => string | null;

/** The name of the script in stack traces. */
export const scriptName = "learners-script.js";

/** The frames that a stack trace needs to reach the learner's call, and to show a recursion twice. */
export const stackFramesMax = 40;

/** @param map a source map, as JSON */
export function createPlaceFinder(map: string): PlaceFinder {
  const entries = entriesOf(JSON.parse(map));
  return (line, column) => {
    const entry = entries.findLast((each) => each.line < line || (each.line === line && each.column <= column));
    return entry?.place ?? null;
  };
}

/** A 1-based position in the script. */
export type Position = { readonly line: number; readonly column: number };

/** Where a place such as `tell.ts:12` begins in the script; `null` if it has no code. */
export function positionOf(map: string, place: string): Position | null {
  return entriesOf(JSON.parse(map)).find((entry) => entry.place === place) ?? null;
}

/** The name under which a script calls `noteThrow`. */
export const throwHook = "adriftThrow";

/** Stands in for the latest thrown value that has no stack of its own, such as a string. */
let latestThrow: Error | null = null;

/** Remembers where a script throws `value`, and returns it. */
export function noteThrow(value: unknown): unknown {
  // Unlike `instanceof`, this recognises the errors of another realm.
  if (Object.prototype.toString.call(value) !== "[object Error]") latestThrow = new Error("here");
  return value;
}

/** WebKit ignores the name of a script, and shows the URL of its blob. */
const learnersFrame = /(?:learners-script\.js|@blob:\S+):(\d+):(\d+)/g;
const stackOverflow = /^(?:Maximum call stack size exceeded|too much recursion)/;

/** The learner's line at which a value was thrown, or `null`. For a stack overflow, it is a line of the recursion. */
export function placeOfError(thrown: unknown, placeAt: PlaceFinder): string | null {
  const error = thrown instanceof Error ? thrown : latestThrow;
  if (error === null) return null;
  const frames = [...String(error.stack).matchAll(learnersFrame)];
  const isRepeated = ([text]: RegExpMatchArray) => frames.filter(([other]) => other === text).length > 1;
  const recursion = stackOverflow.test(error.message) ? frames.find(isRepeated) : undefined;
  const [, line, column] = recursion ?? frames[0] ?? [];
  return line === undefined ? null : placeAt(Number(line), Number(column));
}

/** Removes the learner's function `helper` from the stack of an error, which then has the line of its caller. */
export function blameCallerOf(helper: string, error: Error): Error {
  return Object.assign(error, { stack: error.stack?.replace(new RegExp(`^(?: +at )?${helper}[ @].*`, "m"), "") });
}

type Entry = Position & { readonly place: string };

/** Decodes the entries of a source map, in order. Each number in the map is a delta from the previous entry. */
function entriesOf({ sources, mappings }: { readonly sources: readonly string[]; readonly mappings: string }): Entry[] {
  const entries: Entry[] = [];
  let [source, sourceLine] = [0, 0];
  for (const [line, segments] of mappings.split(";").entries()) {
    let column = 0;
    for (const segment of segments.split(",")) {
      const [columns = 0, sourcesOn, linesOn = 0] = numbersOf(segment);
      column += columns;
      if (sourcesOn === undefined) continue;
      source += sourcesOn;
      sourceLine += linesOn;
      entries.push({ line: line + 1, column: column + 1, place: `${sources[source]}:${sourceLine + 1}` });
    }
  }
  return entries;
}

const digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Decodes Base64 VLQ: five bits per digit, low bits first, plus a continuation bit. The lowest bit is the sign. */
function numbersOf(segment: string): readonly number[] {
  const numbers: number[] = [];
  let [value, bits] = [0, 0];
  for (const digit of segment) {
    const read = digits.indexOf(digit);
    value |= (read & 31) << bits;
    bits += 5;
    if (read > 31) continue;
    numbers.push((value & 1) === 0 ? value >> 1 : -(value >> 1));
    [value, bits] = [0, 0];
  }
  return numbers;
}

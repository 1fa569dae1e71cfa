/** Turns the bytes of a history file into text and lines, piece by piece: a file may be larger than the longest string. */

import { declaredEncoding } from "../../../device/board/text-file.ts";
import { HistoryError } from "./history.ts";

/** The bytes of a file. */
export type Pieces = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** The most characters of one event. Far more than an event needs. */
export const eventLengthMax = 16 << 20;

/**
 * Decodes UTF-8, or UTF-16 that a byte order mark declares. Drops that mark, and ends all lines with a line feed alone.
 *
 * @param place What is counted in messages: `history.jsonl, line`.
 * @throws HistoryError at the first line that is not in the encoding of the file's beginning.
 */
export async function* textsOf(pieces: Pieces, place: string): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | null = null;
  let line = 1;
  let endedWithReturn = false;
  for await (const piece of withWholeBeginning(pieces)) {
    if (decoder === null && piece.subarray(0, 2).includes(0)) {
      throw new HistoryError(place, 1, "it is binary, or UTF-16 without a byte order mark; write the file in UTF-8.");
    }
    decoder ??= new TextDecoder(declaredEncoding(piece), { fatal: true });
    const raw = decoded(decoder, piece, place, line);
    if (raw === "") continue;
    const text = (endedWithReturn && raw.startsWith("\n") ? raw.slice(1) : raw).replaceAll(/\r\n?/g, "\n");
    endedWithReturn = raw.endsWith("\r");
    line += countLineEnds(text, 0, text.length);
    yield text;
  }
  if (decoder !== null) decoded(decoder, undefined, place, line);
}

/** Calls `onLine` with each line and its number, counted from 1. @throws HistoryError if a line is too long. */
export async function forEachLine(
  texts: AsyncIterable<string>,
  place: string,
  onLine: (text: string, line: number) => void,
): Promise<void> {
  let line = 1;
  let begun = "";
  for await (const text of texts) {
    for (const [index, part] of text.split("\n").entries()) {
      if (index > 0) {
        onLine(begun, line);
        line += 1;
        begun = "";
      }
      begun += part;
      if (begun.length > eventLengthMax) {
        throw new HistoryError(
          place,
          line,
          `it is longer than ${eventLengthMax >> 20} MiB; an event is one short line.`,
        );
      }
    }
  }
  onLine(begun, line);
}

/** The number of line feeds from `start` to before `end`. */
function countLineEnds(text: string, start: number, end: number): number {
  const part = text.slice(start, end);
  let count = 0;
  for (let at = part.indexOf("\n"); at >= 0; at = part.indexOf("\n", at + 1)) count += 1;
  return count;
}

/** Joins the first pieces until they have the two bytes that show the encoding. */
async function* withWholeBeginning(pieces: Pieces): AsyncGenerator<Uint8Array> {
  let beginning: Uint8Array | null = new Uint8Array();
  for await (const piece of pieces) {
    const joined: Uint8Array = beginning === null ? piece : Buffer.concat([beginning, piece]);
    beginning = beginning !== null && joined.length < 2 ? joined : null;
    if (beginning === null) yield joined;
  }
  if (beginning !== null) yield beginning;
}

/** Decodes a piece that begins in `line`; without a piece, the end of the file. */
function decoded(
  decoder: InstanceType<typeof TextDecoder>,
  piece: Uint8Array | undefined,
  place: string,
  line: number,
): string {
  try {
    return decoder.decode(piece, { stream: piece !== undefined });
  } catch {
    // The piece may begin in the middle of a character, which is no fault.
    const lenient = new TextDecoder(decoder.encoding).decode(piece).replace(/^\ufffd+/, "");
    const linesBefore = countLineEnds(lenient, 0, Math.max(0, lenient.indexOf("\ufffd")));
    const problem =
      decoder.encoding === "utf-8"
        ? "it is not UTF-8; write the file in that encoding, and unpack it if it is compressed."
        : "it is not UTF-16, as the beginning of the file is; write the file in UTF-8.";
    throw new HistoryError(place, line + linesBefore, problem);
  }
}

/** Parses keys and values. Rejects what would be stored differently than it was typed. */

import type { Json } from "../../../device/json.ts";
import { thousandsDoubtOfValue } from "../../../device/spelling/thousands.ts";
import { UserError } from "../../base/shell.ts";
import { largeNumberIn } from "../../check/history/large-number.ts";

/**
 * Parses a value: JSON, or the text itself if it is not JSON or `isText` is set.
 *
 * @throws {UserError} if it would be stored differently than it was typed.
 */
export function typedValue(typed: string, isText: boolean): Json {
  const text = typedText(typed);
  if (isText) return text;
  const value = jsonOr(text);
  const doubt = typeof value === "number" ? thousandsDoubtOfValue(text) : null;
  if (doubt !== null) throw new UserError(`${doubt} For a string, add --text.`);
  const large = largeNumberIn(value);
  if (large === null) return value;
  throw new UserError(
    `${text} holds a number beyond ${Number.MAX_SAFE_INTEGER}, which would be stored as ${large}: write such numbers as ` +
      "strings, or add --text.",
  );
}

/** Parses a number to be added. @throws {UserError} if it is not a number, or cannot be represented exactly. */
export function typedNumber(typed: string): number {
  const doubt = thousandsDoubtOfValue(typed);
  if (doubt !== null) throw new UserError(doubt);
  const number = typed.trim() === "" ? Number.NaN : Number(typed);
  if (!Number.isFinite(number)) throw new UserError(`${JSON.stringify(typed)} is not a number that can be added.`);
  if (largeNumberIn(number) === null) return number;
  throw new UserError(
    `${typed} is beyond ${Number.MAX_SAFE_INTEGER}, where sums are not exact, and would be added as ${number}.`,
  );
}

/** Checks a key or a text. @throws {UserError} if it was not valid UTF-8. */
export function typedText(typed: string): string {
  if (!typed.includes(replacementCharacter)) return typed;
  throw new UserError(
    `${JSON.stringify(typed)} holds bytes that are not UTF-8, or U+FFFD, which replaces such bytes: type it in UTF-8, ` +
      'or as JSON ("\\ufffd" for that character).',
  );
}

/** Node replaces bytes in an argument that are not UTF-8 by this character. */
const replacementCharacter = "\ufffd";

function jsonOr(text: string): Json {
  try {
    const value: Json = JSON.parse(text);
    return value;
  } catch {
    return text;
  }
}

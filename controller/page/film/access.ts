/** Describes the key and the value of a read or a write. */

import type { Json } from "../../../device/json.ts";
import { shortText } from "./entry-words.ts";
import type { FilmOperation } from "./operation-list.ts";

/** `words` is `x = 1`, as in a log's entry, or `no x` for a read that has found no value. */
type Access = { readonly isWrite: boolean; readonly key: string; readonly words: string };

/** `null` for other operations, and for those without a key. */
export function accessOf(operation: FilmOperation): Access | null {
  if (operation.key === null) return null;
  const { op, value, valueText, result, resultText } = operation;
  const key = shortText(operation.key);
  // A film keeps only the shortened JSON of a long result.
  const wordsOf = (whole: Json, json: string): string => `${key} = ${whole === null ? json : shortText(whole)}`;
  if (op === "write" && valueText !== null) return { isWrite: true, key, words: wordsOf(value, valueText) };
  if (op !== "read") return null;
  const found = foundText({ resultText });
  return { isWrite: false, key, words: found === null ? `no ${key}` : wordsOf(result, found) };
}

/** The result for display; `null` if there is none, or if it is JSON's `null`. */
export function foundText({ resultText }: Pick<FilmOperation, "resultText">): string | null {
  return resultText === JSON.stringify(null) ? null : resultText;
}

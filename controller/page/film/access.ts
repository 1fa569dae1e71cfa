/** Describes the key and the value of a read or a write. */

import type { FilmOperation } from "./operation-list.ts";

/** `words` is `x = 1`, or `no x` for a read that has found no value. */
type Access = { readonly isWrite: boolean; readonly key: string; readonly words: string };

/** `null` for other operations, and for those without a key. */
export function accessOf({ op, key, valueText, resultText }: FilmOperation): Access | null {
  if (key === null) return null;
  const wordsOf = (json: string): string => `${key} = ${json.replaceAll('"', "")}`;
  if (op === "write" && valueText !== null) return { isWrite: true, key, words: wordsOf(valueText) };
  if (op !== "read") return null;
  const found = foundText({ resultText });
  return { isWrite: false, key, words: found === null ? `no ${key}` : wordsOf(found) };
}

/** The result for display; `null` if there is none, or if it is JSON's `null`. */
export function foundText({ resultText }: Pick<FilmOperation, "resultText">): string | null {
  return resultText === JSON.stringify(null) ? null : resultText;
}

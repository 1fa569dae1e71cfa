/** Finds the key and the value in the text of a read or a write. */

import type { FilmOperation } from "./operation-list.ts";

/** `words` is `x = 1`, or `no x` for a read that has found no value. */
type Access = { readonly isWrite: boolean; readonly key: string; readonly words: string };

/** A key may contain spaces, so it ends at the value's quote if there is one. */
const write = /^write (.+?(?= ")|\S+) (?!→)(.*?)(?: → \?)?$/;
const read = /^read (?!→)(.+?)(?: → (.*))?$/;

/** `null` for other operations, and for those without a key. */
export function accessOf({ text }: Pick<FilmOperation, "text">): Access | null {
  const [, key, value = "null"] = write.exec(text) ?? read.exec(text) ?? [];
  if (key === undefined) return null;
  const isWrite = text.startsWith("write");
  return { isWrite, key, words: value === "null" && !isWrite ? `no ${key}` : `${key} = ${value.replaceAll('"', "")}` };
}

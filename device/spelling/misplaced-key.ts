/** Advice for a key that its mapping does not have, but another mapping or another file. */

import type { $ZodType } from "zod/v4/core";
import { counterpartAdvice, elsewhereAdvice, keysMeantBy } from "./foreign-words.ts";
import { alternatives, shapeOf } from "./shapes.ts";
import { findWord } from "./words.ts";
import type { Path } from "./yaml-document.ts";

/** More places would not help the reader to choose. */
const placesMax = 2;

/** A sentence, after a space, that shows where the key or its counterpart belongs; or "". */
export function misplacedKeyAdvice(mapping: Path, key: string, schema: $ZodType): string {
  if (/^\d+$/.test(key)) return " Between braces, a comma ends a value: write numbers without one.";
  // In an entry of a list, a key such as `duration` is meant for that entry.
  if (mapping.some((step) => typeof step === "number")) return "";
  const words = keysMeantBy(key);
  // A key may also be a whole path, as in `raft.replication: pull`.
  const paths = pathsIn(shapeOf(schema));
  const found = paths.filter((path) =>
    words.some((word) => findWord(word, [path.join("."), ...path.slice(-1)]) !== undefined),
  );
  // A second spelling of a key is in the right place.
  const places = found.filter(
    (path) => findWord(key, path.slice(-1)) === undefined || path.slice(0, -1).join() !== mapping.join(),
  );
  if (found.length === 0 && elsewhereAdvice(key) === "") {
    places.push(...paths.filter((path) => counterpartAdvice(key, path.slice(-1)) !== ""));
  }
  if (places.length === 0 || places.length > placesMax) return elsewhereAdvice(key);
  return ` Write ${places.map((path) => `"${nested(path)}"`).join(" or ")}.`;
}

/** The paths of all keys outside of lists. */
function pathsIn(shape: unknown): readonly (readonly string[])[] {
  return alternatives(shape)
    .flatMap(({ properties = {} }) => Object.entries(properties))
    .flatMap(([key, inner]) => [[key], ...pathsIn(inner).map((path) => [key, ...path])]);
}

function nested([key, ...inner]: readonly string[]): string {
  return `${key}: ${inner.length === 0 ? "…" : `{ ${nested(inner)} }`}`;
}

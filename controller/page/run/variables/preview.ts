/** A value in a line or two. */

import { count, shortened } from "../../../base/words.ts";
import type { Composite, Entry, Value } from "../../../course/variables/value.ts";
import { shownEntries, type View } from "./view.ts";

/** A piece of a preview. That of an alias is highlighted. */
export type Piece = { readonly text: string; readonly isAlias?: boolean };

/** `isCut`: opening the value shows more. */
export type Preview = { readonly pieces: readonly Piece[]; readonly isCut: boolean };

/** A map has room for the progress of four followers. */
const lengthMax = { string: 48, list: 72, other: 160 };
const depthMax = 2;

/** The text of a value. A long list shows its end, and any other composite its beginning. */
export function previewOf(value: Value, view: View): Preview {
  let isCut = false;

  function piecesOf(part: Value, depth: number): readonly Piece[] {
    if (typeof part === "string") {
      isCut ||= part.length > lengthMax.string;
      return [{ text: shortened(part, lengthMax.string) }];
    }
    if (part.kind === "alias") return [{ text: sameText(part, view), isAlias: true }];
    const entries = shownEntries(part);
    const items = depth < depthMax ? fitting(part, entries, depth) : [];
    const isWhole = items.length === entries.length && part.entries.length === part.size;
    isCut ||= !isWhole;
    const rest = isWhole ? [] : [[{ text: "…" }]];
    const all = part.kind === "list" ? [...rest, ...items.toReversed()] : [...items, ...rest];
    const [opening, closing] = part.kind === "list" ? "[]" : "{}";
    const title = titleOf(part, !isWhole && depth === 0);
    const separated = all.flatMap((item, at) => (at === 0 ? item : [{ text: ", " }, ...item]));
    return [{ text: `${title}${title && " "}${opening}` }, ...separated, { text: `${closing}` }];
  }

  function fitting({ kind }: Composite, entries: readonly Entry[], depth: number): readonly (readonly Piece[])[] {
    const items: (readonly Piece[])[] = [];
    let room = (kind === "list" || kind === "set" ? lengthMax.list : lengthMax.other) / (depth + 1);
    for (const entry of kind === "list" ? entries.toReversed() : entries) {
      const key = kind === "list" || kind === "set" ? [] : [{ text: `${entry.key}: ` }];
      const item = [...key, ...piecesOf(entry.value, depth + 1)];
      room -= textOf(item).length + 2;
      if (room < 0 && items.length > 0) break;
      items.push(item);
    }
    return items;
  }

  const pieces = piecesOf(view.resolve(value), 0);
  return { pieces, isCut };
}

/** The class of a composite, and if wanted the size of a collection. */
export function titleOf({ kind, name, size }: Composite, showsSize: boolean): string {
  const isCollection = kind === "list" || kind === "map" || kind === "set";
  const sizeText = kind === "map" ? count(size, "entry", "entries") : count(size, "item");
  return [name, isCollection && showsSize ? `(${sizeText})` : ""].join(" ").trim();
}

/** Says which object an alias stands for. */
export function sameText(alias: Value, view: View): string {
  return `same object as ${view.homeOf(alias)?.label ?? "another"}`;
}

/** Pieces as plain text. */
export function textOf(pieces: readonly Piece[]): string {
  return pieces.map(({ text }) => text).join("");
}

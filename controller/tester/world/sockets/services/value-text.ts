/** The values in commands and replies as short texts. */

import { count, grouped } from "../../../../base/words.ts";
import { dataOf, textOf } from "../payload.ts";

const valueBytesMax = 120;
const itemsMax = 12;

/** Bytes, or a string with one character for each. */
type Value = string | Uint8Array;

/** A value as it is typed: with quotes only if it needs them. */
export function wordText(value: Value): string {
  return valueText(value, (text) => (/^[^\s"']\S*$/.test(text) ? text : quoted(text)));
}

/** A value in quotes, so that it differs from a number and from `nil`. */
export function stringText(value: Value): string {
  return valueText(value, quoted);
}

/** The first items, and the number of the others. */
export function listText<Item>(items: readonly Item[], itemText: (item: Item) => string, separator = ", "): string {
  const more = items.length > itemsMax ? [`… ${grouped(items.length - itemsMax)} more`] : [];
  return [...items.slice(0, itemsMax).map(itemText), ...more].join(separator);
}

/** Returns the name that clients have for an error code, such as `NO_NODE`. */
export function errorName(codes: Readonly<Record<string, number>>, code: number): string {
  const name = Object.keys(codes).find((each) => codes[each] === code);
  return name?.replaceAll(/[A-Z]/g, "_$&").toUpperCase() ?? `error ${code}`;
}

function valueText(value: Value, enclose: (text: string) => string): string {
  const start = typeof value === "string" ? value : dataOf(value.subarray(0, valueBytesMax + 1));
  const text = textOf(start, valueBytesMax);
  return text === null ? `<${count(value.length, "byte")}>` : enclose(text);
}

/** Values are often JSON, which is hard to read with escapes. */
function quoted(text: string): string {
  return text.includes('"') ? `'${text}'` : `"${text}"`;
}

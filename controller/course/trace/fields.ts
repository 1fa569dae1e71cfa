/** Messages and saved states as short lists of fields, whatever their size. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import { count, shortened } from "../../base/words.ts";
import type { Field } from "./trace.ts";

const limits = { fields: 24, items: 6, name: 40, text: 160 };

/** An item of a list in a few words; `undefined` if it is of no known kind. */
export type Summarize = (item: unknown) => string | undefined;

/** The fields of a value, with the changes since `before`. A list of objects gets a field for each of its last items. */
export function fieldsOf(value: unknown, summarize?: Summarize, before: unknown = value): readonly Field[] {
  const [now, old] = [partsOf(value), partsOf(before)];
  const names = [...new Set([...now.keys(), ...old.keys()])].slice(0, limits.fields);
  return names.flatMap((name) => {
    const [part, oldPart] = [now.get(name), old.get(name)];
    const [items, oldItems] = [itemsOf(part), itemsOf(oldPart)];
    const indexes = [...Array(Math.max(items.length, oldItems.length)).keys()].slice(-limits.items);
    const itemFields = indexes.map((at) => {
      const field = fieldOf(`${name}[${at}]`, items[at], oldItems[at]);
      const summary = summarize?.(items[at]);
      return summary === undefined ? field : { ...field, summary: shortened(summary, limits.text) };
    });
    return [fieldOf(name, part, oldPart), ...itemFields];
  });
}

function partsOf(value: unknown): ReadonlyMap<string, unknown> {
  const isRecord = typeof value === "object" && !Array.isArray(value);
  return new Map(Object.entries(isRecord ? (value ?? {}) : { state: value }));
}

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) && typeof value.at(-1) === "object" ? value : [];
}

function fieldOf(name: string, value: unknown, old: unknown): Field {
  const text = textOf(value);
  const before = old === value ? text : textOf(old);
  return {
    name: shortened(name, limits.name),
    text: shortened(text, limits.text),
    ...(before !== text && { before: shortened(before, limits.text) }),
  };
}

function textOf(value: unknown): string {
  if (value === undefined) return "";
  const { length } = itemsOf(value);
  return length > 0 ? count(length, "item") : stringifyExact(value);
}

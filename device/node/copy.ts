/** Copies values as JSON does, and explains what JSON cannot contain. */

import type { Json } from "../json.ts";

/** Copies a value as the wire or the disk does, so that nodes share no memory and later changes have no effect. */
export function copyOf(value: unknown, name: string): Json {
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (value === null || value === undefined) return null;
  if (typeof value === "number") return Number.isFinite(value) ? value : null;
  if (Array.isArray(value)) return value.map((each) => copyOf(each, name));
  const tag = Object.prototype.toString.call(value);
  if (typeof value === "object" && tag === "[object Object]") return copyOfFields(value);
  const kind = tag.slice("[object ".length, -1);
  const advice =
    kind === "Set" || kind === "Map" ? ` Convert it with Array.from(…), and back with new ${kind}(…).` : "";
  throw new TypeError(`"${name}" holds a ${kind}, which JSON cannot contain.${advice}`);
}

/** Copies the fields of an object, except those that are `undefined`. */
export function copyOfFields(value: object): { [field: string]: Json } {
  let copy: { [field: string]: Json } = {};
  for (const field of Object.keys(value)) {
    const each: unknown = Reflect.get(value, field);
    if (each === undefined) continue;
    // An assignment to this field would set the prototype.
    if (field === "__proto__") copy = { ...copy, [field]: copyOf(each, field) };
    else copy[field] = copyOf(each, field);
  }
  return copy;
}

/** Texts of users' values, by which they are compared and shown. */

/** A value whose content cannot be seen. The message names the part, such as `a function`. */
export class NotData extends Error {}

/** A value with its `exactText`, which reveals a later change. The text is `null` for a state that is not data. */
export type Held<Value> = {
  readonly value: Value;
  readonly text: string | null;
  /** The `fieldsOf` the value, which reveal a change much more quickly. */
  readonly fields?: Fields | undefined;
};

/** `inner` is set for a value that is an object. */
type Fields = readonly { readonly name: string; readonly value: unknown; readonly inner: Fields | undefined }[];

/** The fields of a plain object that contains no other kind of object; otherwise `undefined`. It must have no cycle. */
export function fieldsOf(given: unknown): Fields | undefined {
  if (!isPlain(given)) return undefined;
  const fields = Object.entries(given).map(([name, value]) => ({ name, value, inner: fieldsOf(value) }));
  const isComplete = fields.every(({ value, inner }) => inner !== undefined || typeof value !== "object" || !value);
  return isComplete ? fields : undefined;
}

/** Whether a value has just these fields, in this order. */
export function hasFields(value: unknown, fields: Fields): boolean {
  if (!isPlain(value)) return false;
  let count = 0;
  // This runs for each step, and unlike `Object.keys`, the loop allocates nothing.
  for (const name in value) {
    const field = fields[count];
    if (field?.name !== name || !Object.is(field.value, value[name])) return false;
    if (field.inner !== undefined && !hasFields(field.value, field.inner)) return false;
    count += 1;
  }
  return count === fields.length;
}

/** Equal only for values that a model cannot distinguish. The order in a `Map` counts: a cache may evict by it. @throws NotData */
export function exactText(value: unknown): string {
  return encode(value, true, 0);
}

/**
 * Equal for equal outputs: fields, maps and sets have no order, `undefined` is treated as in JSON, and an integer beyond 2^53 counts
 * by its digits, as a `number` or a `bigint`.
 *
 * @throws NotData
 */
export function outputText(value: unknown): string {
  return encode(value, false, 0);
}

/** Whether a value is an object literal, also one from another realm, as under Jest. */
export function isPlain(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}

const depthMax = 1_000;

function encode(value: unknown, isExact: boolean, depth: number): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (isExact && Object.is(value, -0)) return "-0";
  if (typeof value === "bigint") return isExact || Number.isSafeInteger(Number(value)) ? `${value}n` : String(value);
  if (typeof value === "function" || typeof value === "symbol") throw new NotData(`a ${typeof value}`);
  if (typeof value !== "object" || value === null) return String(isExact ? value : (value ?? null));
  if (depth > depthMax) throw new NotData(`a cycle, or more than ${depthMax} levels`);
  if (Array.isArray(value)) return `[${encodeAll(value, isExact, depth).join(",")}]`;
  if (isPlain(value)) {
    const fields: string[] = [];
    for (const name of Object.keys(value)) {
      const field = value[name];
      if (isExact || field !== undefined) fields.push(`${JSON.stringify(name)}:${encode(field, isExact, depth + 1)}`);
    }
    return braced(fields, isExact);
  }
  // `instanceof` would fail for the values of another realm.
  const kind = value.constructor.name;
  if (kind === "Date") return `Date(${Number(value)})`;
  if (isIterable(value) && (kind === "Map" || kind === "Set"))
    return kind + braced(encodeAll(value, isExact, depth), isExact);
  if (isIterable(value) && ArrayBuffer.isView(value)) return `${isExact ? kind : ""}<${Array.from(value).join(",")}>`;
  throw value instanceof NotData ? value : new NotData(`an instance of ${kind}`);
}

function encodeAll(parts: Iterable<unknown>, isExact: boolean, depth: number): string[] {
  const texts: string[] = [];
  for (const part of parts) texts.push(encode(part, isExact, depth + 1));
  return texts;
}

function braced(texts: string[], keepsOrder: boolean): string {
  return `{${(keepsOrder ? texts : texts.sort()).join(",")}}`;
}

/** Whether `for … of` accepts an object. */
export function isIterable(value: object): value is Iterable<unknown> {
  return Symbol.iterator in value;
}

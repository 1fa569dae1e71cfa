/** JSON values, their type guards, and their encoding as ASCII text, whose length is its size in bytes. */

import { isAscii } from "./ascii-view.ts";
import { escaped } from "./printable.ts";

/** Any JSON value. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** A JSON object. */
export type JsonObject = { readonly [key: string]: Json };

const everyBeyondAscii = /[\u0080-\uffff]/g;

/** Encodes a JSON value and escapes every character that is not ASCII (`\u00e9`). */
export function toAsciiJson(value: Json): string {
  const text = JSON.stringify(value);
  return isAscii(text) ? text : text.replace(everyBeyondAscii, escaped);
}

/** Parses JSON; `null` if the text is not JSON. */
export function parseJson(text: string): Json {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** Whether a JSON value is a list. `Array.isArray` alone does not narrow a read-only list. */
export function isList(value: unknown): value is readonly Json[] {
  return Array.isArray(value);
}

/** Whether a JSON value is an object: neither a list nor `null`. */
export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The object itself, or an empty one if the value is something else. */
export function objectOr(value: unknown): JsonObject {
  return isObject(value) ? value : {};
}

/** The list itself, or an empty one if the value is something else. */
export function listOr(value: unknown): readonly Json[] {
  return isList(value) ? value : [];
}

/** Whether a value is a string. */
export function isText(value: unknown): value is string {
  return typeof value === "string";
}

/** Whether a value is a whole number from 0 to 2^53 - 1, such as a term, an index or a size. */
export function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

/** Whether a value has more than `depthMax` levels of lists and objects. */
export function isDeeperThan(depthMax: number, value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depthMax === 0 || Object.values(value).some((inner) => isDeeperThan(depthMax - 1, inner));
}

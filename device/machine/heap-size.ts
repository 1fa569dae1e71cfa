/**
 * Estimates the memory that JSON values take in a 64-bit JavaScript heap. The estimate depends only on the value, so all
 * boards report the same size for the same state. The length of the JSON text would not do: `{}` takes 64 bytes.
 */

import { isList, type Json } from "../json.ts";

/** The estimated size of a value in bytes, with the reference to it. */
export function heapBytesOf(value: Json): number {
  if (typeof value === "string") return textBytes + value.length * (beyondOneByte.test(value) ? 2 : 1);
  if (typeof value !== "object" || value === null) return scalarBytes;
  let bytes = containerBytes;
  if (isList(value)) for (const item of value) bytes += heapBytesOf(item);
  else for (const key in value) bytes += propertyBytes + heapBytesOf(key) + heapBytesOf(value[key] ?? null);
  return bytes;
}

const scalarBytes = 24;
const textBytes = 32;
const containerBytes = 64;
/** An object with keys of its own also needs a description of its shape. */
const propertyBytes = 64;

/** One such character makes the engine store the whole text with two bytes for each character. */
const beyondOneByte = /[\u0100-\uffff]/;

/** The commands that add to a string, or to a field of a hash. */

import { type ErrorReply, error, integer, isError, type Reply, type Request } from "../resp/index.ts";
import { fitsInteger, notAnInteger, parseInteger } from "./arguments.ts";
import { fieldAt } from "./hashes.ts";
import type { Keyspace } from "./keyspace.ts";
import { formatSum, parseLongDouble } from "./long-double.ts";
import { replace, stringAt } from "./values.ts";

const notAFloat = error("ERR value is not a valid float");
const notFinite = error("ERR increment would produce NaN or Infinity");

/** `INCR key` and `INCRBY key amount` */
export function increment(keyspace: Keyspace, [, key = "", text]: Request): Reply {
  const amount = text === undefined ? 1 : parseInteger(text);
  return amount === null ? notAnInteger : add(keyspace, key, amount);
}

/** `DECR key` and `DECRBY key amount` */
export function decrement(keyspace: Keyspace, [, key = "", text]: Request): Reply {
  const amount = text === undefined ? 1 : parseInteger(text);
  if (amount === null) return notAnInteger;
  if (typeof amount === "bigint" && !fitsInteger(-amount)) return error("ERR decrement would overflow");
  return add(keyspace, key, -amount);
}

/** `HINCRBY key field amount` */
export function incrementField(keyspace: Keyspace, [, key = "", field = "", text = ""]: Request): Reply {
  const amount = parseInteger(text);
  if (amount === null) return notAnInteger;
  const old = fieldAt(keyspace, key, field) ?? "0";
  if (isError(old)) return old;
  const sum = sumOf(old, amount) ?? error("ERR hash value is not an integer");
  if (isError(sum)) return sum;
  keyspace.setField(key, field, String(sum));
  return integer(sum);
}

/** `INCRBYFLOAT key amount` */
export function incrementByFloat(keyspace: Keyspace, [, key = "", text = ""]: Request): Reply {
  const oldText = stringAt(keyspace, key) ?? "0";
  if (isError(oldText)) return oldText;
  const old = parseLongDouble(oldText);
  const amount = parseLongDouble(text);
  if (old === null || amount === null) return notAFloat;
  const sum = formatSum(old, amount);
  if (sum !== null) replace(keyspace, key, sum);
  return sum ?? notFinite;
}

/** `HINCRBYFLOAT key field amount` */
export function incrementFieldByFloat(keyspace: Keyspace, [, key = "", field = "", text = ""]: Request): Reply {
  const amount = parseLongDouble(text);
  if (amount === null) return notAFloat;
  if (amount === "infinite") return error("ERR value is NaN or Infinity");
  const oldText = fieldAt(keyspace, key, field) ?? "0";
  if (isError(oldText)) return oldText;
  const old = parseLongDouble(oldText);
  if (old === null) return error("ERR hash value is not a float");
  const sum = formatSum(old, amount);
  if (sum !== null) keyspace.setField(key, field, sum);
  return sum ?? notFinite;
}

function add(keyspace: Keyspace, key: string, amount: number | bigint): Reply {
  const old = stringAt(keyspace, key) ?? "0";
  if (isError(old)) return old;
  const sum = sumOf(old, amount) ?? notAnInteger;
  if (isError(sum)) return sum;
  replace(keyspace, key, String(sum));
  return integer(sum);
}

/** `null` if the text is not an integer. */
function sumOf(text: string, amount: number | bigint): number | bigint | ErrorReply | null {
  const old = parseInteger(text);
  if (old === null) return null;
  // Each has at most 15 digits, so the sum is exact.
  if (typeof old === "number" && typeof amount === "number") return old + amount;
  const sum = BigInt(old) + BigInt(amount);
  return fitsInteger(sum) ? sum : error("ERR increment or decrement would overflow");
}

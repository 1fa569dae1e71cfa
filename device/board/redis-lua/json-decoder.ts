/** `cjson.decode`. `JSON.parse` would differ in numbers, in bytes that are not UTF-8, and in its errors. */

import type { JsonSettings } from "./json-settings.ts";
import { push, raise, type State } from "./stack.ts";
import { c } from "./wasm.ts";

/** `name` is what an error calls the token: its type, or what is wrong with it. Only scalars have a value. */
type Token = { readonly name: string; readonly at: number; readonly value?: Uint8Array | number | boolean | null };

const punctuation: Readonly<Record<string, string>> = {
  "{": "T_OBJ_BEGIN",
  "}": "T_OBJ_END",
  "[": "T_ARR_BEGIN",
  "]": "T_ARR_END",
  ":": "T_COLON",
  ",": "T_COMMA",
  "\0": "T_END",
};
const words = [true, false, null].map((value) => ({ value, word: String(value) }));
const escapes: Readonly<Record<string, number>> = { '"': 34, "\\": 92, "/": 47, b: 8, t: 9, n: 10, f: 12, r: 13 };
const unicodeEscape = /\\u(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})|\\u(?!d[89a-f])([\da-f]{4})/iy;
const number = /([-+]?)(0x[\da-f]+|inf(?:inity)?|nan|(?:\d+\.?\d*|(?<=[-+])\.\d+)(?:e[-+]?\d+)?)/iy;
/** Numbers that C's `strtod` accepts, although JSON does not. */
const invalidNumber = /^(?:\+|-?(?:0[\dx]|[in]))/i;

/** Pushes the value of a JSON text, or raises a Lua error. */
export function decodeJson(L: State, text: string, settings: JsonSettings): void {
  /** Holds one string at a time. No string is longer than its encoding. */
  const bytes = Buffer.allocUnsafe(text.length);
  let position = 0;

  function match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = position;
    const found = pattern.exec(text);
    position += found?.[0].length ?? 0;
    return found;
  }

  function next(): Token {
    while (" \t\n\r".includes(text[position] ?? "\0")) position += 1;
    const at = position;
    const first = text[at] ?? "\0";
    if (first === '"') return nextString();
    const name = punctuation[first];
    if (name !== undefined) {
      position += 1;
      return { name, at };
    }
    const known = words.find(({ word }) => text.startsWith(word, at));
    if (known !== undefined) {
      position += known.word.length;
      return { name: known.value === null ? "T_NULL" : "T_BOOLEAN", at, value: known.value };
    }
    const [whole, sign, digits = ""] = match(number) ?? [];
    if (whole === undefined) return { name: first === "-" ? "invalid number" : "invalid token", at };
    if (!settings.decode_invalid_numbers[0] && invalidNumber.test(whole)) {
      return { name: /[-\d]/.test(first) ? "invalid number" : "invalid token", at };
    }
    const magnitude = /^i/i.test(digits) ? Number.POSITIVE_INFINITY : Number(digits);
    return { name: "T_NUMBER", at, value: sign === "-" ? -magnitude : magnitude };
  }

  function nextString(): Token {
    const at = position++;
    let length = 0;
    while (text[position] !== '"') {
      if (!text.charCodeAt(position)) return { name: "unexpected end of string", at: position };
      if (text[position] !== "\\") {
        bytes[length++] = text.charCodeAt(position++);
      } else if (text[position + 1] === "u") {
        const units = match(unicodeEscape)?.slice(1).filter(Boolean);
        if (units === undefined) return { name: "invalid unicode escape code", at: position };
        length += bytes.write(String.fromCharCode(...units.map((unit) => Number.parseInt(unit, 16))), length);
      } else {
        const byte = escapes[text[position + 1] ?? ""];
        if (byte === undefined) return { name: "invalid escape code", at: position };
        bytes[length++] = byte;
        position += 2;
      }
    }
    position += 1;
    return { name: "T_STRING", at, value: bytes.subarray(0, length) };
  }

  function expect(token: Token, name: string, expected: string): void {
    if (token.name !== name) raise(L, `Expected ${expected} but found ${token.name} at character ${token.at + 1}`);
  }

  function pushValue(token: Token, depth: number): void {
    if (token.value === undefined) pushContainer(token, depth + 1);
    else push(L, token.value);
  }

  function pushContainer(opening: Token, depth: number): void {
    const isObject = opening.name === "T_OBJ_BEGIN";
    if (!isObject) expect(opening, "T_ARR_BEGIN", "value");
    if (depth > settings.decode_max_depth[0] || c.lua_checkstack(L, 4) === 0) {
      raise(L, `Found too many nested data structures (${depth}) at character ${position}`);
    }
    c.lua_createtable(L, 0, 0);
    const end = isObject ? "T_OBJ_END" : "T_ARR_END";
    for (let count = 1, token = next(); token.name !== end; count += 1, token = next()) {
      if (count > 1) {
        expect(token, "T_COMMA", isObject ? "comma or object end" : "comma or array end");
        token = next();
      }
      if (isObject) {
        expect(token, "T_STRING", "object key string");
        pushValue(token, depth);
        expect(next(), "T_COLON", "colon");
        pushValue(next(), depth);
        c.lua_rawset(L, -3);
      } else {
        pushValue(token, depth);
        c.lua_rawseti(L, -2, count);
      }
    }
  }

  if (text.length >= 2 && text.slice(0, 2).includes("\0")) raise(L, "JSON parser does not support UTF-16 or UTF-32");
  pushValue(next(), 0);
  expect(next(), "T_END", "the end");
}

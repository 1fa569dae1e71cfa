/** Validation of received JSON, field by field. */

import { isCount, isObject, type Json, type JsonObject, parseJson } from "../json.ts";
import type { Configuration } from "../raft/types.ts";
import { namePattern } from "./topics.ts";

/** The maximum nesting of values in requests and replies. Encoding deeper ones could overflow the stack. */
export const valueDepthMax = 100;

/** The maximum length of a list of members. */
const membersMax = 256;

/** A member's identity: a board's name, optionally with the hexadecimal number of its incarnation. */
export const memberPattern: RegExp = /^[a-z][a-z0-9-]{0,31}(?:\.[0-9a-f]{1,16})?$/;

/**
 * Reads and validates the fields of an object and of objects within it. An invalid field yields a default value and
 * sets `problem`, so that a message is read completely and checked once.
 */
export class Fields {
  readonly #object: JsonObject;
  readonly #parent: Fields | null;
  /** The path of this object in its parent. */
  readonly #path: string;
  #problem: string | null = null;

  constructor(object: JsonObject, parent: Fields | null = null, place = "") {
    this.#object = object;
    this.#parent = parent;
    this.#path = place;
  }

  /** Describes the first invalid field that was read; `null` if all were valid. */
  get problem(): string | null {
    return this.#problem;
  }

  /** Reports that the field `name` is invalid. `expected` describes a valid value. */
  fail(name: string, expected: string): void {
    const path = this.#path === "" ? name : `${this.#path}.${name}`;
    if (this.#parent !== null) this.#parent.fail(path, expected);
    else this.#problem ??= `"${path}" must be ${expected}`;
  }

  has(name: string): boolean {
    return this.#object[name] !== undefined;
  }

  isNull(name: string): boolean {
    return this.#object[name] === null;
  }

  /** A whole number of at least 0, such as a term, an index or a size. */
  whole(name: string): number {
    const value = this.#object[name];
    if (isCount(value)) return value;
    this.fail(name, "a whole number of at least 0");
    return 0;
  }

  wholeOrNull(name: string): number | null {
    return this.#object[name] === null ? null : this.whole(name);
  }

  /** A number of at least 0, such as a time. */
  amount(name: string): number {
    const value = this.#object[name];
    if (typeof value === "number" && value >= 0 && value <= Number.MAX_SAFE_INTEGER) return value;
    this.fail(name, "a number of at least 0");
    return 0;
  }

  boolean(name: string): boolean {
    const value = this.#object[name];
    if (typeof value === "boolean") return value;
    this.fail(name, "true or false");
    return false;
  }

  text(name: string, lengthMax: number): string {
    const value = this.#object[name];
    if (typeof value === "string" && value.length <= lengthMax) return value;
    this.fail(name, `a string of at most ${lengthMax} characters`);
    return "";
  }

  /** An ASCII text, whose length is its size in bytes. */
  asciiText(name: string): string {
    const value = this.#object[name];
    if (typeof value === "string" && isAscii(value)) return value;
    this.fail(name, "an ASCII string");
    return "";
  }

  matching(name: string, pattern: RegExp, expected: string): string {
    const value = this.#object[name];
    if (typeof value === "string" && pattern.test(value)) return value;
    this.fail(name, expected);
    return "";
  }

  /** The name of a board or a broker. */
  name(name: string): string {
    return this.matching(name, namePattern, "a name: lower-case letters, digits and hyphens");
  }

  oneOf<Word extends string>(name: string, words: readonly Word[]): Word {
    const value = this.#object[name];
    for (const word of words) if (word === value) return word;
    this.fail(name, words.map((word) => `"${word}"`).join(" or "));
    return words[0] as Word;
  }

  member(name: string): string {
    return this.matching(name, memberPattern, "a member: a board's name, or that, a dot and a hexadecimal number");
  }

  memberOrNull(name: string): string | null {
    return this.#object[name] === null ? null : this.member(name);
  }

  members(name: string): readonly string[] {
    const value = this.#object[name];
    if (Array.isArray(value) && value.length <= membersMax && value.every(isMember)) return value;
    this.fail(name, `a list of at most ${membersMax} members`);
    return [];
  }

  /** A list of texts that match a pattern. */
  allMatching(name: string, pattern: RegExp, expected: string): readonly string[] {
    const value = this.#object[name];
    if (Array.isArray(value) && value.every((item) => typeof item === "string" && pattern.test(item))) return value;
    this.fail(name, expected);
    return [];
  }

  /** A sorted list of members without duplicates, as in a configuration. */
  sortedMembers(name: string): readonly string[] {
    const members = this.members(name);
    if (members.some((member, at) => at > 0 && member <= (members[at - 1] ?? ""))) {
      this.fail(name, "sorted, each member once");
    }
    return members;
  }

  configuration(name: string): Configuration {
    const fields = this.object(name);
    return {
      voters: fields.sortedMembers("voters"),
      votersOutgoing: fields.sortedMembers("votersOutgoing"),
      learners: fields.sortedMembers("learners"),
      learnersNext: fields.sortedMembers("learnersNext"),
      autoLeave: fields.boolean("autoLeave"),
      pinned: fields.sortedMembers("pinned"),
    };
  }

  /** Any JSON value that can be encoded again without loss. */
  value(name: string): Json {
    const value = this.#object[name];
    if (value !== undefined && isWritable(value, valueDepthMax)) return value;
    this.fail(name, `a value nested at most ${valueDepthMax} deep, with numbers that a double can hold`);
    return null;
  }

  object(name: string): Fields {
    const value = this.#object[name];
    if (isObject(value)) return new Fields(value, this, name);
    this.fail(name, "an object");
    return new Fields({}, this, name);
  }

  /** A list of `countMin` to `countMax` objects. */
  objects(name: string, countMax: number, countMin = 1): readonly Fields[] {
    const value = this.#object[name];
    if (Array.isArray(value) && value.length >= countMin && value.length <= countMax && value.every(isObject)) {
      return value.map((item, at) => new Fields(item, this, `${name}[${at}]`));
    }
    this.fail(name, `a list of ${countMin} to ${countMax} objects`);
    return [];
  }
}

/** Parses a JSON object; `null` if the text is not one. */
export function parseObject(text: string): JsonObject | null {
  const value = parseJson(text);
  return isObject(value) ? value : null;
}

function isMember(value: Json): value is string {
  return typeof value === "string" && memberPattern.test(value);
}

function isAscii(text: string): boolean {
  return !/[\u0080-\uffff]/.test(text);
}

function isWritable(value: Json, depthMax: number): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || value === null) return true;
  if (depthMax === 0) return false;
  for (const item of Object.values(value)) if (!isWritable(item, depthMax - 1)) return false;
  return true;
}

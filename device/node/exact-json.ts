/**
 * JSON whose numbers keep their digits. Nodes in other languages have 64-bit integers, which `JSON.parse` rounds, and
 * distinguish `1.0` from `1`.
 */

/** A number that JavaScript would print with other digits. All other numbers are plain ones. */
export class ExactNumber {
  /** The number as it was written. */
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** The nearest plain number, for `JSON.stringify`. */
  toJSON(): number {
    return Number(this.text);
  }
}

/** A number in a message. */
export type JsonNumber = number | ExactNumber;

/** Matches texts too, so that digits within them are skipped. */
const textsAndNumbers = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** Looks only where a value can begin, since base64 is full of such digits. */
const mayBeInexact = /(?:^|[:,[])\s*-?(?:\d{16}|\d+[.eE])/;
const wholeNumber = /^-?\d+$/;

/** Like `JSON.parse`, but returns an `ExactNumber` for each number that needs one. */
export function parseExact(text: string): unknown {
  const plain: unknown = JSON.parse(text);
  if (!mayBeInexact.test(text)) return plain;
  const quoted = text.replace(textsAndNumbers, (token) =>
    token.startsWith('"') || typeof numberOf(token) === "number" ? token : `"${token}"`,
  );
  return quoted.length === text.length ? plain : withDigits(plain, JSON.parse(quoted));
}

/** Like `JSON.stringify`, but writes each `ExactNumber` with its digits. */
export function stringifyExact(value: unknown, indent?: number): string {
  const plain = JSON.stringify(value, null, indent);
  if (!containsExact(value)) return plain;
  let count = 0;
  while (plain.includes(`#${count}#`)) count += 1;
  const mark = `#${count}#`;
  function marked(this: { readonly [field: string]: unknown }, field: string, part: unknown): unknown {
    const original = this[field];
    return original instanceof ExactNumber ? mark + original.text : part;
  }
  return JSON.stringify(value, marked, indent).replace(new RegExp(`"${mark}([^"]+)"`, "g"), "$1");
}

/** A text that is the same for equal values, whatever the order of their fields. As in Maelstrom, `1.50` equals `1.5`, and `1.0` is not `1`. */
export function keyOf(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value ?? null);
  if (value instanceof ExactNumber) return keyOfNumber(value.text);
  if (Array.isArray(value)) return `[${value.map(keyOf).join(",")}]`;
  const fields = Object.entries(value).filter(([, part]) => part !== undefined);
  fields.sort(([one], [other]) => (one < other ? -1 : 1));
  return `{${fields.map(([field, part]) => `${JSON.stringify(field)}:${keyOf(part)}`).join(",")}}`;
}

/** Whether a value is a number that is written without a fraction or an exponent. */
export function isWhole(value: unknown): value is JsonNumber {
  if (value instanceof ExactNumber) return wholeNumber.test(value.text);
  return typeof value === "number" && wholeNumber.test(String(value));
}

/** A number for comparisons: a `bigint` if it is a whole number beyond 2^53. */
export function magnitudeOf(value: JsonNumber): number | bigint {
  const text = typeof value === "number" ? String(value) : value.text;
  const plain = Number(text);
  return Number.isSafeInteger(plain) || !wholeNumber.test(text) ? plain : BigInt(text);
}

/** The number with these digits. */
export function numberOf(text: string): JsonNumber {
  const plain = Number(text);
  return String(plain) === text || text === "-0" ? plain : new ExactNumber(text);
}

/** Replaces the numbers of `plain` that are texts in `quoted`, which otherwise has the same content. */
function withDigits(plain: unknown, quoted: unknown): unknown {
  if (typeof plain === "number" && typeof quoted === "string") return new ExactNumber(quoted);
  if (typeof plain !== "object" || plain === null) return plain;
  for (const [field, part] of Object.entries(plain)) {
    Reflect.set(plain, field, withDigits(part, Reflect.get(Object(quoted), field)));
  }
  return plain;
}

function containsExact(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return value instanceof ExactNumber || (Array.isArray(value) ? value : Object.values(value)).some(containsExact);
}

/** A fraction is spelled as JavaScript does, unless that would change its value. */
function keyOfNumber(text: string): string {
  const plain = String(Number(text));
  if (wholeNumber.test(text) || significantDigits(plain) !== significantDigits(text)) return text;
  return wholeNumber.test(plain) ? `${plain}.0` : plain;
}

function significantDigits(text: string): string {
  const digits = text.replace(/[eE].*|[-.]/g, "");
  return /[1-9](?:.*[1-9])?/.exec(digits)?.[0] ?? "";
}

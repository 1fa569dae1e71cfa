/**
 * Adds numbers as Redis does on x86: in C's `long double`, printed with 17 decimals. Its 64 binary digits make 0.1 + 0.2
 * print as 0.3, which JavaScript's 53 do not.
 */

/** `digits` × 2 ^ `exponent`, with at most 64 binary digits. */
export type LongDouble = { readonly digits: bigint; readonly exponent: number } | "infinite";

const precision = 64;
/** The smallest positive number is 2 to this power. */
const exponentMin = -16_445;
/** All finite numbers are below 2 to this power. */
const exponentMax = 16_384;
const decimals = 17;
/** Redis's buffer for the text of a number. */
const textBytesMax = 5_119;

const decimal = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const hexadecimal = /^([+-]?)0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;

/** Parses what C's `strtold` accepts, except spaces, NaN, and numbers that are too large or too small. */
export function parseLongDouble(text: string): LongDouble | null {
  if (text.length > textBytesMax) return null;
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return "infinite";
  const hexadecimalParts = hexadecimal.exec(text);
  const parts = hexadecimalParts ?? decimal.exec(text);
  if (parts === null) return null;
  const [, sign, whole = "", fraction = "", power = "0"] = parts;
  const isDecimal = hexadecimalParts === null;
  const magnitude = BigInt(`${isDecimal ? "" : "0x"}${whole}${fraction}`);
  if (magnitude === 0n) return { digits: 0n, exponent: 0 };
  const digits = sign === "-" ? -magnitude : magnitude;
  const scale = Number(power) - (isDecimal ? 1 : 4) * fraction.length;
  // No digits can bring such a number into the range, and computing it would take long.
  if (Math.abs(scale) > (isDecimal ? 1 : 4) * (5_000 + text.length)) return null;
  const value = isDecimal
    ? nearest(digits * powerOfTen(Math.max(scale, 0)), powerOfTen(Math.max(-scale, 0)), 0)
    : nearest(digits, 1n, scale);
  return value === "infinite" || value.digits === 0n ? null : value;
}

/** The sum in decimal, without an exponent or trailing zeros. `null` if it is not finite. */
export function formatSum(one: LongDouble, other: LongDouble): string | null {
  if (one === "infinite" || other === "infinite") return null;
  const exponent = Math.min(one.exponent, other.exponent);
  const exact = (one.digits << BigInt(one.exponent - exponent)) + (other.digits << BigInt(other.exponent - exponent));
  const sum = nearest(exact, 1n, exponent);
  if (sum === "infinite") return null;
  const scaled = divide(sum.digits * powerOfTen(decimals), 1n, sum.exponent);
  const text = String(absolute(scaled)).padStart(decimals + 1, "0");
  return `${scaled < 0n ? "-" : ""}${text.slice(0, -decimals)}${`.${text.slice(-decimals)}`.replace(/\.?0*$/, "")}`;
}

/** Rounds `numerator` / `denominator` × 2 ^ `power`. */
function nearest(numerator: bigint, denominator: bigint, power: number): LongDouble {
  const excess = bitLength(numerator) - bitLength(denominator);
  const isLonger = absolute(numerator) << BigInt(Math.max(-excess, 0)) >= denominator << BigInt(Math.max(excess, 0));
  const exponent = Math.max(power + excess + Number(isLonger) - precision, exponentMin);
  const digits = divide(numerator, denominator, power - exponent);
  return digits !== 0n && bitLength(digits) + exponent > exponentMax ? "infinite" : { digits, exponent };
}

/** Rounds `numerator` / `denominator` × 2 ^ `power` to an integer; a tie goes to the even one. */
function divide(numerator: bigint, denominator: bigint, power: number): bigint {
  const dividend = absolute(numerator) << BigInt(Math.max(power, 0));
  const divisor = denominator << BigInt(Math.max(-power, 0));
  const quotient = dividend / divisor;
  const rounded = 2n * (dividend % divisor) + (quotient & 1n) > divisor ? quotient + 1n : quotient;
  return numerator < 0n ? -rounded : rounded;
}

function powerOfTen(power: number): bigint {
  return BigInt("1".padEnd(power + 1, "0"));
}

function bitLength(value: bigint): number {
  return absolute(value).toString(2).length;
}

function absolute(value: bigint): bigint {
  return value < 0n ? -value : value;
}

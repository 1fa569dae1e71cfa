/** Parsers for the values of options. Their errors state the allowed values. */

import { InvalidArgumentError } from "commander";
import { characterAdvice, plainWord } from "../../device/spelling/words.ts";
import { parseDurationUs } from "../../sim/kernel/duration.ts";

/** The limit of seeds in experiment files, too. */
const seedMax = 4_294_967_295;
const countMax = 10_000_000;
const minutesMax = 7 * 24 * 60;
const leaseMsMax = 86_400_000;
/** The default port of the page. It is fixed, so that addresses which users keep remain valid. */
export const pagePort = 2014;
/** The default port of `maelstrom serve`, which its guide links to. */
export const servePort = 8080;

/** A seed. */
export function seedOption(text: string): number {
  return wholeNumber(text, 0, seedMax);
}

/** A count of at least one. */
export function countOption(text: string): number {
  return wholeNumber(text, 1, countMax);
}

/** The number of a change of the tree. */
export function changeOption(text: string): number {
  return wholeNumber(text, 0, 999_999_999_999_999);
}

/** A duration in minutes. */
export function minutesOption(text: string): number {
  const minutes = amountOf(text, "m");
  if (minutes > 0 && minutes <= minutesMax) return minutes;
  throw invalidValue(`It must be a number above 0, at most ${minutesMax}.`, text);
}

/** The duration of a cut, such as `30s`, in milliseconds. */
export function leaseOption(text: string): number {
  const leaseMs = Math.round(parseDurationUs(text) / 1_000);
  if (leaseMs >= 1 && leaseMs <= leaseMsMax) return leaseMs;
  throw invalidValue("It must be a duration from 1ms to 24h, such as 500ms, 30s or 2m.", text);
}

/** A quota in megabytes. */
export function quotaOption(text: string): number {
  return wholeNumber(text, 1, 1_000_000);
}

/** A port number. */
export function portOption(text: string): number {
  return wholeNumber(text, 1, 65_535);
}

/** The host of the page, which is served only on this machine. */
export function loopbackOption(text: string): string {
  if (text === "localhost" || text === "127.0.0.1") return text;
  throw new InvalidArgumentError(
    'It must be localhost or 127.0.0.1. For other machines, "adrift open latest --export DIR" writes a page for any web server.',
  );
}

/** A folder. The empty string, as from an unset variable, is rejected: it would mean the current folder. */
export function folderOption(text: string): string {
  if (text.trim() !== "") return text;
  throw new InvalidArgumentError("It must name a folder.");
}

/** The name of a board or broker, which is in lower case on every bench. */
export function nameOption(text: string): string {
  return plainWord(text);
}

/** Collects such names. */
export function namesOption(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, nameOption(text)];
}

/** A whole number from `min` to `max`. */
export function wholeNumber(text: string, min: number, max: number): number {
  const digits = plainWord(text);
  const number = /^\d{1,15}$/.test(digits) ? Number(digits) : Number.NaN;
  if (number >= min && number <= max) return number;
  throw invalidValue(`It must be a whole number from ${min} to ${max}.`, text);
}

/** A time in the option's unit, from a number alone or from a duration such as `90s`; `NaN` if it is neither. */
export function amountOf(text: string, unit: "ms" | "s" | "m"): number {
  const number = decimalOf(text);
  return Number.isNaN(number) ? parseDurationUs(text) / parseDurationUs(`1${unit}`) : number;
}

/** A number without a sign, with or without decimals; `NaN` for other text. */
export function decimalOf(text: string): number {
  const word = plainWord(text);
  return /^(\d+|\d*\.\d+)$/.test(word) ? Number(word) : Number.NaN;
}

/** The error for the value of an option. */
export function invalidValue(requirement: string, text: string): InvalidArgumentError {
  return new InvalidArgumentError(requirement + characterAdvice(text));
}

/** The options of `adrift run`. */
export type RunOptions = {
  readonly list?: true;
  readonly bench?: string;
  readonly seed?: number;
  readonly mutant?: string;
  readonly json?: true;
  readonly dryRun?: true;
  readonly open?: true;
};

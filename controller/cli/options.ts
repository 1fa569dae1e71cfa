/** Parsers for the values of options. Their errors state the allowed values. */

import { InvalidArgumentError, Option } from "commander";
import { thousandsDoubt } from "../../device/spelling/thousands.ts";
import { amountIn, type Unit } from "../../device/spelling/units.ts";
import { characterAdvice, plainWord } from "../../device/spelling/words.ts";
import type { Replication } from "../../hardware/model.ts";
import { parseDurationUs } from "../../sim/kernel/duration.ts";
import type { Shard } from "../runs/campaign/shards.ts";

const minutesMax = 7 * 24 * 60;
const leaseMsMax = 86_400_000;
/** The default port of the page. It is fixed, so that addresses which users keep remain valid. */
export const pagePort = 2014;
/** The default port of `maelstrom serve`, which its guide links to. */
export const servePort = 8080;

/** A seed, with the limit of experiment files. */
export const seedOption = wholeNumber(0, 4_294_967_295);

/** A count of at least one. */
export const countOption = wholeNumber(1, 10_000_000);

/** Any whole number of up to 15 digits. */
export const wholeOption = wholeNumber(0, 10 ** 15 - 1);

/** A port number. */
export const portOption = wholeNumber(1, 65_535);

/** The flag `--bench` of commands that use the `bench.yaml` of their folder by default. */
export const benchHere = [
  "--bench <bench>",
  "a bench.yaml, or the name of a built-in bench (default: ./bench.yaml, or else five-boards)",
] as const;

/** The flag `--replication`. `otherwise` says what applies without it. */
export function replicationOption(otherwise: string): Option {
  const description = `whether the Raft leader pushes entries, or its followers pull them (default: ${otherwise})`;
  return new Option("--replication <kind>", description).choices(["push", "pull"]);
}

/** A duration in minutes. */
export function minutesOption(text: string): number {
  const minutes = amountOf(text, "m");
  if (minutes > 0 && minutes <= minutesMax) return minutes;
  throw invalidValue(`It must be a number above 0, at most ${minutesMax}.`, text);
}

/** The duration of a cut, such as `30s`, in milliseconds. */
export function leaseOption(text: string): number {
  const leaseMs = Math.round(parseDurationUs(unambiguous(text)) / 1_000);
  if (leaseMs >= 1 && leaseMs <= leaseMsMax) return leaseMs;
  throw invalidValue("It must be a duration from 1ms to 24h, such as 500ms, 30s or 2m.", text);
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

/** Collects the values of an option that may be repeated. */
export function repeatedOption(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, text];
}

/** Returns a parser for a whole number from `min` to `max`. With a `unit`, it also converts other units to that. */
export function wholeNumber(min: number, max: number, unit?: Unit): (text: string) => number {
  return (text) => {
    const digits = plainWord(unambiguous(text));
    const number = unit !== undefined || /^\d{1,15}$/.test(digits) ? amountIn(digits, unit) : Number.NaN;
    if (Number.isInteger(number) && number >= min && number <= max) return number;
    throw invalidValue(
      `It must be a whole number from ${min} to ${max}${unit === undefined ? "" : `, in ${unit}`}.`,
      text,
    );
  };
}

/** An amount in the option's unit, from a number alone or with a unit, such as `90s`; `NaN` if it is neither. */
export function amountOf(text: string, unit: Unit): number {
  const number = decimalOf(text);
  if (Number.isNaN(number)) return amountIn(unambiguous(text), unit);
  unambiguous(`${text}${unit}`);
  return number;
}

/** The text of a number or duration. @throws InvalidArgumentError if its dot may separate thousands */
export function unambiguous(text: string): string {
  const doubt = thousandsDoubt(text);
  if (doubt === null) return text;
  throw new InvalidArgumentError(doubt);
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
  readonly replication?: Replication;
  readonly json?: true;
  readonly junit?: string;
  readonly dryRun?: true;
  readonly open?: true;
  readonly yes?: true;
};

/** The option `--junit` of the commands that give a verdict. */
export function junitOption(): Option {
  return new Option("--junit <file>", "also write the verdict to this file as JUnit XML, for a CI server");
}

/** Parses `2/4`. */
export function shardOption(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d{1,4}) ?\/ ?(\d{1,4})$/.exec(text.trim())?.map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw invalidValue("It must be I/N, such as 2/4, with I from 1 to N, and N at most 9999.", text);
}

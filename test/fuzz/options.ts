/** What the two measurements share on the command line. */

import { InvalidArgumentError } from "commander";

/** Parses the value of an option. */
export function wholeNumber(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new InvalidArgumentError("It must be a whole number, 1 or more.");
  return Number(text);
}

export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

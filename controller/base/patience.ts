/** `ADRIFT_PATIENCE`: one factor for the controller's timeouts towards equipment. The cut healer of a run's cuts inherits it. */

import { printable } from "../../device/printable.ts";
import { UserError } from "./shell.ts";

const factorMax = 100;

/** A timeout in any unit, multiplied by the factor. @throws {UserError} if the variable is invalid */
export function patient(timeout: number): number {
  const text = process.env["ADRIFT_PATIENCE"] || "1";
  const factor = Number(text);
  if (factor >= 1 && factor <= factorMax) return Math.ceil(timeout * factor);
  throw new UserError(
    `ADRIFT_PATIENCE is "${printable(text)}". It multiplies timeouts, so it must be a number from 1 to ${factorMax}, such as 3.`,
  );
}

/** The sentence that ends the message of such a timeout. */
export function slowAdvice(): string {
  return `If it is only slow, set the environment variable ADRIFT_PATIENCE=${Math.min(patient(3), factorMax)} to wait longer.`;
}

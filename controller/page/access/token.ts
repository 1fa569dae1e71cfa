/** The secret that separates the user who started this command from the other users of the machine. */

import { randomBytes, timingSafeEqual } from "node:crypto";
import { withToken } from "./token-path.ts";

/** One for the whole command, so that an open tab can follow `adrift panel` from bench to bench. */
const token = randomBytes(16).toString("hex");

/** The address that opens the page on a port. Print it only to the user, and open it only with `openBrowser`. */
export function pageAddress(port: number): string {
  return withToken(`http://127.0.0.1:${port}/`, token);
}

export function isOwnToken(given: string | null): boolean {
  const [expected, actual] = [Buffer.from(token), Buffer.from(given ?? "")];
  return expected.length === actual.length && timingSafeEqual(expected, actual);
}

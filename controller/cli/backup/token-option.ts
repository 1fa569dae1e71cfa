/** Parses `--above`. */

import { plainWord } from "../../../device/spelling/words.ts";
import { invalidValue } from "../options.ts";

/** Accepts a zxid in decimal, in ZooKeeper's hexadecimal, or as a fence `PATH@ZXID`. Of several, the highest counts. */
export function tokenOption(text: string, previous = 0): number {
  const digits = plainWord(text.trim().replace(/^\/.*@/s, ""));
  const token = /^(\d+|0x[\da-f]+)$/.test(digits) ? Number(digits) : Number.NaN;
  if (Number.isSafeInteger(token)) return Math.max(token, previous);
  throw invalidValue(
    `It must be a fencing token or zxid up to ${Number.MAX_SAFE_INTEGER}, such as 196608 or 0x30000, or the value of $ADRIFT_FENCE.`,
    text,
  );
}

/** Recognizes a lab's starting code, also that of earlier releases. */

import { crc32c } from "../../../device/crc32c.ts";
import { encodeUtf8 } from "../../../device/utf8.ts";
import type { LabDescription } from "../lab.ts";

/** The checksum of a file without its white space, as listed under `earlierStarts` in `lab.yaml`. */
export function fingerprintOf(source: string): number {
  const bytes = encodeUtf8(source.replaceAll(/\s/g, ""));
  return crc32c(bytes, 0, bytes.length);
}

/** Whether `source` is a starting file of an earlier release, apart from spacing. */
export function isEarlierStart({ earlierStarts }: LabDescription, source: string): boolean {
  return earlierStarts.includes(fingerprintOf(source));
}

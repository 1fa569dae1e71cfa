/** Recognizes a lab's starting code, also that of earlier releases. */

import { crc32cOfText } from "../../../device/crc32c.ts";
import type { LabDescription } from "../lab.ts";

/** The checksum of a file's visible ASCII characters, as listed under `earlierStarts` in `lab.yaml`. */
export function fingerprintOf(source: string): number {
  return crc32cOfText(source.replaceAll(/[^!-~]/g, ""), 0);
}

/** Whether `source` is a starting file of an earlier release, apart from spacing. */
export function isEarlierStart({ earlierStarts }: LabDescription, source: string): boolean {
  return earlierStarts.includes(fingerprintOf(source));
}

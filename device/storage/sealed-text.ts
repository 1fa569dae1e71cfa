/**
 * A file of ASCII text with one checksum, for files that are always replaced as a whole. The first line contains the
 * CRC-32C of everything after it in eight hex digits, the kind of file and the label of its format.
 *
 *     9a3f00c1 adrift-snapshot 1
 *     ...
 */

import { crc32c } from "../crc32c.ts";
import { asciiBytes, readAscii, writeAscii } from "./ascii.ts";

/** The result of reading a sealed file. */
export type Unsealed = { readonly kind: "valid"; readonly text: string; readonly label: number } | Unreadable;

/** Why a file cannot be read. `unknown`: it is intact as far as this version can check, so it must never be erased. */
export type Unreadable =
  { readonly kind: "broken"; readonly reason: string } | { readonly kind: "unknown"; readonly reason: string };

/** The label of a file whose format has not changed since format 1. */
export const firstLabel = 1;

/** The kind of the boot record, whose label stands for the whole disk. */
export const bootKind = "adrift-boot";
/** The labels of a boot record that this version knows. */
export const bootLabels: readonly number[] = [firstLabel, 3, 4, 5, 6, 7, 8, 11];

const kinds = [bootKind, "adrift-boot-number", "adrift-snapshot", "adrift-peers"];

/** Encodes `text` as a file of this kind. */
export function sealText(kind: string, text: string, label = firstLabel): Uint8Array {
  const bytes = asciiBytes(`00000000 ${kind} ${label}\n${text}`);
  writeAscii(bytes, 0, checksumText(bytes));
  return bytes;
}

/** Decodes a file of this kind, and checks its checksum and that it has one of these labels. */
export function unsealText(kind: string, bytes: Uint8Array, labels: readonly number[] = [firstLabel]): Unsealed {
  if (bytes.length < checksumLength) return { kind: "broken", reason: `it ends after ${bytes.length} bytes` };
  const endOfLine = bytes.indexOf(0x0a);
  const [, actualKind = "", actualLabel = ""] = readAscii(bytes, 0, Math.max(endOfLine, 0)).split(" ");
  const label = labels.find((each) => String(each) === actualLabel);
  const isOfAnother = actualKind === kind && /^\d+$/.test(actualLabel) && label === undefined;
  // Another format may have another checksum.
  if (isOfAnother && !labels.some((each) => isDamagedLabel(String(each), bytes, endOfLine))) {
    return { kind: "unknown", reason: `it has format ${actualLabel}, which this version does not know` };
  }
  const expected = readAscii(bytes, 0, checksumLength);
  const actual = checksumText(bytes);
  if (expected !== actual) {
    return {
      kind: "broken",
      reason: `its checksum is ${actual}, but its first line has ${JSON.stringify(expected)}`,
    };
  }
  if (actualKind !== kind || label === undefined) {
    // A known file in the place of another one is a misdirected write.
    const isKnown =
      kinds.includes(actualKind) && (actualKind === bootKind ? bootLabels : [firstLabel]).includes(Number(actualLabel));
    const reason = `it is labelled "${actualKind} ${actualLabel}", not "${kind} ${labels.join(" or ")}"`;
    return { kind: isKnown ? "broken" : "unknown", reason };
  }
  return { kind: "valid", text: readAscii(bytes, endOfLine + 1, bytes.length), label };
}

const checksumLength = 8;

/** Whether the checksum is that of the same file with this label. */
function isDamagedLabel(label: string, bytes: Uint8Array, endOfLine: number): boolean {
  const relabelled = Uint8Array.from(bytes);
  writeAscii(relabelled, endOfLine - label.length, label);
  return checksumText(relabelled) === readAscii(bytes, 0, checksumLength);
}

function checksumText(bytes: Uint8Array): string {
  return crc32c(bytes, checksumLength, bytes.length).toString(16).padStart(checksumLength, "0");
}

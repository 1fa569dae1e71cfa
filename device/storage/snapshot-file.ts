/**
 * The files of a snapshot. All parts but the last are records in files `snapshot-parts-<series>-<number>`, 16 in each.
 * The last part is in `snapshot-<index>-<term>`, after a line of JSON with the snapshot's metadata and the location of
 * the other parts. That file is written last and removed first, so if it exists, the snapshot is complete.
 *
 * Each snapshot has a higher series number than all earlier ones on this disk. The files of an interrupted snapshot can
 * therefore be removed at any time, even while another snapshot as of the same entry is written.
 *
 * In format 1, a snapshot is one file without a location. It is read as the only part of series 0.
 */

import { isCount, isText, objectOr, parseJson, toAsciiJson } from "../json.ts";
import type { LogIndex, Snapshot, Term } from "../raft/types.ts";
import { parseConfiguration } from "./parse.ts";
import { sealText, type Unreadable, unsealText } from "./sealed-text.ts";

/** The name of a file that completes a snapshot, and its fields. */
export type SnapshotName = { readonly file: string; readonly index: LogIndex; readonly term: Term };

/** The name of a file with other parts, and its series. */
export type SnapshotPartsName = { readonly file: string; readonly series: number };

/** A complete snapshot on the disk. `otherParts`: the number of parts before the last. */
export type StoredSnapshot = {
  readonly index: LogIndex;
  readonly term: Term;
  readonly series: number;
  readonly otherParts: number;
  readonly sizeBytes: number;
};

/** From format 6 on: the id of a snapshot's cluster, and a digest of its other parts. Files from elsewhere do not fit them. */
export type SnapshotOrigin = { readonly founding: string; readonly digest: number };

/** The result of reading the file that completes a snapshot. */
export type ReadSnapshot =
  | {
      readonly kind: "valid";
      readonly snapshot: Snapshot;
      readonly series: number;
      readonly otherParts: number;
      readonly lastPart: string;
      readonly origin: SnapshotOrigin | null;
    }
  | Unreadable;

/** The name of the file that completes a snapshot. */
export function snapshotFile(index: LogIndex, term: Term): string {
  return `snapshot-${String(index).padStart(16, "0")}-${term}`;
}

/** The number of parts in one file: a compromise between few files and small reads. */
const partsPerFile = 16;

/** The name of the file with this part, which must not be the last one. */
export function snapshotPartsFile(series: number, part: number): string {
  return `snapshot-parts-${series}-${Math.floor(part / partsPerFile)}`;
}

/** The names of the files with the first `count` parts. */
export function snapshotPartsFiles(series: number, count: number): readonly string[] {
  const files = Math.ceil(count / partsPerFile);
  return Array.from({ length: files }, (_, number) => snapshotPartsFile(series, number * partsPerFile));
}

/** Parses the name of a file that completes a snapshot; `null` if it is another file. */
export function parseSnapshotFile(file: string): SnapshotName | null {
  const [, index, term] = /^snapshot-(\d{16})-(\d{1,16})$/.exec(file) ?? [];
  return index === undefined || term === undefined ? null : { file, index: Number(index), term: Number(term) };
}

/** Parses the name of a file with other parts of a snapshot; `null` if it is another file. */
export function parseSnapshotPartsFile(file: string): SnapshotPartsName | null {
  const series = /^snapshot-parts-(\d{1,15})-\d{1,15}$/.exec(file)?.[1];
  return series === undefined ? null : { file, series: Number(series) };
}

/** Encodes the file that completes a snapshot. */
export function encodeSnapshot(
  snapshot: Snapshot,
  series: number,
  otherParts: number,
  lastPart: string,
  origin: SnapshotOrigin | null = null,
): Uint8Array {
  const { index, term, configuration } = snapshot;
  return sealText(kind, `${toAsciiJson({ index, term, configuration, series, otherParts, ...origin })}\n${lastPart}`);
}

/** Decodes the file that completes a snapshot. */
export function decodeSnapshot(bytes: Uint8Array): ReadSnapshot {
  const unsealed = unsealText(kind, bytes);
  if (unsealed.kind !== "valid") return unsealed;
  const endOfLine = unsealed.text.indexOf("\n");
  const value = parseJson(unsealed.text.slice(0, endOfLine));
  const { index, term, configuration: written, series = 0, otherParts = 0 } = objectOr(value);
  const configuration = parseConfiguration(written);
  const { founding, digest } = objectOr(value);
  const origin = isText(founding) && isCount(digest) ? { founding, digest } : null;
  const isKnown = configuration !== null && (origin !== null || (founding === undefined && digest === undefined));
  if (!isCount(index) || !isCount(term) || !isCount(series) || !isCount(otherParts) || !isKnown) {
    return { kind: "unknown", reason: "its checksum is right, but this version does not know its content" };
  }
  const lastPart = unsealed.text.slice(endOfLine + 1);
  return { kind: "valid", snapshot: { index, term, configuration }, series, otherParts, lastPart, origin };
}

const kind = "adrift-snapshot";

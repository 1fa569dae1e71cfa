/**
 * The boot record: a small file with the owner of a disk. A board that finds another board's record, or none, must not
 * continue under its previous identity, because it has lost that identity's votes and acknowledgements.
 */

import { isCount, isList, isObject, isText, objectOr, parseJson, toAsciiJson } from "../json.ts";
import type { MemberId } from "../raft/types.ts";
import { type Exclusion, excludes, exclusionFormat, parseExclusion } from "./exclusion.ts";
import { bootKind, bootLabels, firstLabel, sealText, type Unreadable, unsealText } from "./sealed-text.ts";

/** The owner of a disk. */
export type BootRecord = {
  readonly cluster: string;
  readonly board: string;
  /** The board's identity in consensus: its name, or `<board>.<incarnation>` after it lost a disk. */
  readonly member: MemberId;
  /** The first voters of the cluster. Only in their own data directories, from format 7 on. */
  readonly founders?: readonly MemberId[];
};

/** The first format with `founders`. */
const initialMembersFormat = 7;

/**
 * `formatting`: not completely formatted, so the member cannot have voted or acknowledged anything. `incomplete`: the
 * disk has lost entries that the member had acknowledged.
 */
export type BootState = (typeof bootStates)[number];
const bootStates = ["formatting", "formatted", "incomplete"] as const;

/** All that the boot record of a formatted disk holds. */
export type BootContent = {
  readonly boot: BootRecord;
  /** The newest format of the other files. The file's own label is higher for as long as it has an exclusion. */
  readonly label: number;
  readonly exclusion?: Exclusion;
};

/** The result of reading the boot record. */
export type ReadBootRecord = ({ readonly kind: "valid"; readonly state: BootState } & BootContent) | Unreadable;

/** The name of the boot record's file. */
export const bootFile = "boot";

/** Encodes the file. */
export function encodeBootRecord(
  boot: BootRecord,
  state: BootState,
  label = firstLabel,
  exclusion: Exclusion = {},
): Uint8Array {
  const { cluster, board, member, founders } = boot;
  const logLabel = founders ? Math.max(label, initialMembersFormat) : label;
  const excluded = excludes(exclusion) && { exclusion, logLabel };
  const text = toAsciiJson({ cluster, board, member, ...(founders && { founders }), state, ...excluded });
  return sealText(bootKind, `${text}\n`, excluded ? Math.max(logLabel, exclusionFormat) : logLabel);
}

/** Decodes the file. */
export function decodeBootRecord(bytes: Uint8Array): ReadBootRecord {
  const unsealed = unsealText(bootKind, bytes, bootLabels);
  if (unsealed.kind !== "valid") return unsealed;
  const value = parseJson(unsealed.text);
  const boot = parseBootRecord(value);
  const { state: written, logLabel: label = unsealed.label, exclusion: excluded = {} } = objectOr(value);
  const state = bootStates.find((each) => each === written);
  const exclusion = parseExclusion(excluded);
  if (boot === null || state === undefined || exclusion === null || !isCount(label)) {
    return { kind: "unknown", reason: "its checksum is right, but this version does not know its content" };
  }
  return { kind: "valid", boot, state, label, ...(excludes(exclusion) && { exclusion }) };
}

/** Parses a boot record; `null` if `value` is not one. */
export function parseBootRecord(value: unknown): BootRecord | null {
  if (!isObject(value)) return null;
  const { cluster, board, member, founders } = value;
  if (!isText(cluster) || !isText(board) || !isText(member)) return null;
  if (founders === undefined) return { cluster, board, member };
  return isList(founders) && founders.every(isText) ? { cluster, board, member, founders } : null;
}

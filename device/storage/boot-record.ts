/**
 * The boot record: a small file with the owner of a disk. A board that finds another board's record, or none, must not
 * continue under its previous identity, because it has lost that identity's votes and acknowledgements.
 */

import { isList, isObject, isText, parseJson, toAsciiJson } from "../json.ts";
import type { MemberId } from "../raft/types.ts";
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

/** The result of reading the boot record. */
export type ReadBootRecord =
  { readonly kind: "valid"; readonly boot: BootRecord; readonly state: BootState; readonly label: number } | Unreadable;

/** The name of the boot record's file. */
export const bootFile = "boot";

/** Encodes the file. */
export function encodeBootRecord(boot: BootRecord, state: BootState, label = firstLabel): Uint8Array {
  const { cluster, board, member, founders } = boot;
  const text = toAsciiJson({ cluster, board, member, ...(founders && { founders }), state });
  return sealText(bootKind, `${text}\n`, founders ? Math.max(label, initialMembersFormat) : label);
}

/** Decodes the file. */
export function decodeBootRecord(bytes: Uint8Array): ReadBootRecord {
  const unsealed = unsealText(bootKind, bytes, bootLabels);
  if (unsealed.kind !== "valid") return unsealed;
  const value = parseJson(unsealed.text);
  const boot = parseBootRecord(value);
  const written = isObject(value) ? value["state"] : undefined;
  const state = bootStates.find((each) => each === written);
  if (boot === null || state === undefined) {
    return { kind: "unknown", reason: "its checksum is right, but this version does not know its content" };
  }
  return { kind: "valid", boot, state, label: unsealed.label };
}

/** Parses a boot record; `null` if `value` is not one. */
export function parseBootRecord(value: unknown): BootRecord | null {
  if (!isObject(value)) return null;
  const { cluster, board, member, founders } = value;
  if (!isText(cluster) || !isText(board) || !isText(member)) return null;
  if (founders === undefined) return { cluster, board, member };
  return isList(founders) && founders.every(isText) ? { cluster, board, member, founders } : null;
}

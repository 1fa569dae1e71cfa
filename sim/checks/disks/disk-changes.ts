/** Changes to an intact disk that other versions, other boards, people or bad disks could make. */

import type { Random } from "../../../device/random.ts";
import { asciiBytes } from "../../../device/storage/ascii.ts";
import { declareIncomplete } from "../../../device/storage/index.ts";
import { encodeRecord, headerBytes } from "../../../device/storage/record.ts";
import { bootLabels } from "../../../device/storage/sealed-text.ts";
import { snapshotPartsFile } from "../../../device/storage/snapshot-file.ts";
import { kindOf } from "../../kernel/disk-damage.ts";
import type { Contents, DiskCopy, Start } from "./disk-copy.ts";
import {
  contentOf,
  type Files,
  jsonOf,
  recordsOf,
  replaceRecord,
  type StoredJson,
  type StoredRecord,
  sealAgain,
  sealedFilesOf,
  sealRecord,
  textOf,
} from "./stored-files.ts";

/** A change, and the verdicts that are right after it. `opens` is right only if nothing is missing. */
export type DiskChange = {
  readonly allows: readonly Start["verdict"][];
  /** Changes a disk that needs no repair and has no superfluous files. Returns what it did. */
  apply(copy: DiskCopy, random: Random, contents: Contents): string;
};

/** All kinds of changes. */
export const diskChanges: readonly DiskChange[] = [
  { allows: ["refused"], apply: changeOwner },
  { allows: ["refused"], apply: labelAsUnknown },
  { allows: ["refused"], apply: writeUnknownRecord },
  { allows: ["refused"], apply: malformJson },
  { allows: ["refused", "opens"], apply: renameFile },
  { allows: ["opens"], apply: writeFormat1 },
  { allows: ["opens"], apply: fillWithParts },
  { allows: ["damaged"], apply: markAsIncomplete },
  { allows: ["damaged", "opens"], apply: damageSealedFile },
  { allows: ["damaged", "opens"], apply: misplaceRecord },
  { allows: ["damaged", "opens"], apply: removeFiles },
];

/** The end of a sealed file's first line. */
const label = / \d+\n/;

function changeOwner({ files }: DiskCopy, random: Random): string {
  const { file, text, replace } = pickJson(files, random, ["boot", "segm"]);
  const field = random.pick(["cluster", "board", "member"]);
  replace(text.replace(`"${field}":"`, "$&other-"));
  return `${file} belongs to another ${field}`;
}

function labelAsUnknown({ files }: DiskCopy, random: Random): string {
  const file = random.pick(sealedFilesOf(files));
  const text = textOf(files, file);
  const later = text.replace(label, ` ${Math.max(...bootLabels) + random.between(1, 19)}\n`);
  // A later format may have another kind of checksum.
  const withOtherChecksum = asciiBytes(`checksum${later.slice(8)}`);
  files.set(file, random.pick([sealAgain(later), withOtherChecksum, sealAgain(text.replace("adrift-", "$&next-"))]));
  return `${file} begins with "${textOf(files, file).split("\n", 1)}"`;
}

function writeUnknownRecord({ files }: DiskCopy, random: Random): string {
  const record = pickRecord(files, random);
  const length = random.pick([headerBytes, record.bytes.length]);
  replaceRecord(files, record, sealRecord("next", record.bytes.subarray(0, length)));
  return `${placeOf(record)} has an unknown type`;
}

function malformJson({ files }: DiskCopy, random: Random): string {
  const { file, text, replace } = pickJson(files, random, ["boot", "snapshot", "segm", "hard", "conf"]);
  const malformed = random.chance(1, 8)
    ? text.slice(0, random.between(0, text.length))
    : JSON.stringify(malform(JSON.parse(text), random));
  replace(malformed);
  return `${file} has ${malformed} with a right checksum`;
}

/** Replaces a value, or one within it, by one that no field may have. */
function malform(value: unknown, random: Random): unknown {
  const fields = typeof value === "object" && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
  if (fields.length === 0 || random.chance(1, 3)) return random.pick([-1, 0.5, {}, [[]]]);
  const [name, inner] = random.pick(fields);
  return { ...Object.fromEntries(fields), [name]: malform(inner, random) };
}

/** Spares the newest of several segments, since no board can detect its loss by itself. */
function renameFile({ files }: DiskCopy, random: Random): string {
  const names = [...files.keys()].filter((name) => /^(?:log|snapshot)-/.test(name)).sort();
  const [, ...laterSegments] = names.filter((name) => kindOf(name) === "log");
  const file = random.pick(names.filter((name) => name !== laterSegments.at(-1)));
  files.set(`${file}.next`, contentOf(files, file));
  files.delete(file);
  return `${file} is renamed to ${file}.next`;
}

/** In format 1 a snapshot is one file, and a configuration pins no members. */
function writeFormat1({ files }: DiskCopy, _random: Random, { snapshot, state }: Contents): string {
  const withoutPinned = (text: string): string => text.replace(/,"pinned":\[\]|"pinned":\[\],/, "");
  // From the end, so that the offsets of the remaining records stay valid.
  for (const { kind, text, replace } of jsonOf(files).toReversed()) if (kind === "conf") replace(withoutPinned(text));
  const whole = `checksum adrift-snapshot 1\n${withoutPinned(JSON.stringify(snapshot))}\n${state}`;
  for (const file of [...files.keys()]) {
    if (kindOf(file) === "snapshot") files.set(file, sealAgain(whole));
    if (kindOf(file) === "snapshot-parts") files.delete(file);
  }
  return "all files have format 1";
}

function fillWithParts(copy: DiskCopy): string {
  const laterSeries = 1_000_000;
  copy.files.set(snapshotPartsFile(laterSeries, 0), encodeRecord({ type: "part", data: "unfinished" }, 0, 0));
  copy.isFull = true;
  return "an interrupted snapshot has filled the disk";
}

function markAsIncomplete(copy: DiskCopy, _random: Random, { boot }: Contents): string {
  copy.write((disk) => declareIncomplete(disk, boot, () => {}));
  return "the disk is declared incomplete";
}

/** Damage that resembles an intact file. */
function damageSealedFile({ files }: DiskCopy, random: Random): string {
  const file = random.pick(sealedFilesOf(files));
  const text = textOf(files, file);
  if (file === "boot" || random.chance(1, 2)) {
    files.set(file, asciiBytes(text.replace(label, " 3\n")));
    return `a bit flips in the label of ${file}`;
  }
  files.set(file, sealAgain(text.replace(random.pick(['"index":', '"term":']), "$&1")));
  return `${file} contains another snapshot`;
}

function misplaceRecord({ files }: DiskCopy, random: Random): string {
  const record = pickRecord(files, random);
  const { type, bytes } = record;
  if (["empt", "comm", "conf"].includes(type) && random.chance(1, 2)) {
    // Adds 2^32 to the index.
    replaceRecord(files, record, sealRecord(type, bytes.with(headerBytes + 3, 1)));
    return `${placeOf(record)} leaves a gap in the log`;
  }
  if (random.chance(1, 2)) {
    replaceRecord(files, record, sealRecord(type === "part" ? "mark" : "part", bytes));
    return `${placeOf(record)} belongs in another kind of file`;
  }
  replaceRecord(files, record, new Uint8Array(0));
  return `${placeOf(record)} is missing`;
}

function removeFiles({ files }: DiskCopy, random: Random): string {
  const kind = kindOf(pickEvenly([...files.keys()], kindOf, random));
  for (const file of [...files.keys()]) if (kindOf(file) === kind) files.delete(file);
  return `all files of the kind ${kind} are missing`;
}

function pickRecord(files: Files, random: Random): StoredRecord {
  return pickEvenly(recordsOf(files), ({ type }) => type, random);
}

function pickJson(files: Files, random: Random, kinds: readonly string[]): StoredJson {
  const texts = jsonOf(files).filter(({ kind }) => kinds.includes(kind));
  return pickEvenly(texts, ({ kind }) => kind, random);
}

/** Each kind is equally likely, however many items it has. */
function pickEvenly<Item>(items: readonly Item[], kindOfItem: (item: Item) => string, random: Random): Item {
  const kind = random.pick([...new Set(items.map(kindOfItem))]);
  return random.pick(items.filter((item) => kindOfItem(item) === kind));
}

function placeOf({ file, offset }: StoredRecord): string {
  return `the record at offset ${offset} of ${file}`;
}

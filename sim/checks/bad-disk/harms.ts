/** What can happen to the files of one disk. */

import type { Random } from "../../../device/random.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { SimDisk } from "../../kernel/disk.ts";
import { flipBit } from "../../kernel/disk-file.ts";

/** A kind of file, or files that belong together. Plain data. */
export type FileSet = {
  readonly name: string;
  /** `log`, `peers`, or the protocol of a gateway. */
  readonly folders: readonly string[];
  /** A regular expression for their names. */
  readonly pattern: string;
  /** Of the names in which the pattern captures a group, only those with the lowest or highest one count. */
  readonly only?: "oldest" | "newest";
  /** The harms to them that campaigns prefer, since all checksums stay right. */
  readonly silentHarms?: readonly Harm[];
  /** Whether the board itself may find no trace of their loss. Then only a board that has seen the later state can notice it. */
  readonly isTraceless?: true;
};

const folders = ["log"];

/** The files of every board. */
export const raftFiles: readonly FileSet[] = [
  { name: "the boot record", folders, pattern: "^boot$" },
  { name: "the marks", folders, pattern: "^marks$" },
  { name: "the log's oldest segment", folders, pattern: "^log-(.*)", only: "oldest" },
  { name: "the log's newest segment", folders, pattern: "^log-(.*)", only: "newest" },
  { name: "the log's end and the marks", folders, pattern: "^log-(.*)|^marks$", only: "newest", isTraceless: true },
  { name: "a snapshot's last part", folders, pattern: "^snapshot-(\\d+)", only: "newest" },
  { name: "a snapshot's other parts", folders, pattern: "^snapshot-parts-" },
  { name: "all snapshots", folders, pattern: "^snapshot-" },
  { name: "the file of peers", folders: ["peers"], pattern: "" },
  {
    name: "the log's folder",
    folders: ["log", "peers"],
    pattern: "",
    silentHarms: ["from an older copy", "from another cluster"],
  },
];

/** All harms. The last three bring the files of another disk. */
export const harms = [
  "deleted",
  "cut short",
  "partly zeroed",
  "changed in one bit",
  "from an older copy",
  "from another board",
  "from another cluster",
] as const;

/** One of `harms`. */
export type Harm = (typeof harms)[number];

/** The files of a set on one disk: for each of its folders, by name. */
export type Files = readonly ReadonlyMap<string, Uint8Array>[];

/** Copies the files of a set. `member` names the folders of gateways. */
export function copyFiles(board: SimBoard, member: string, { folders: names, pattern, only }: FileSet): Files {
  const expression = new RegExp(pattern);
  const groupOf = (name: string): string | undefined => expression.exec(name)?.[1];
  return names.map((folder) => {
    const matching = [...diskOf(board, member, folder).content()].filter(([name]) => expression.test(name));
    const groups = matching.flatMap(([name]) => groupOf(name) ?? []).sort();
    const chosen = groups.at(only === "oldest" ? 0 : -1);
    return new Map(matching.filter(([name]) => only === undefined || (groupOf(name) ?? chosen) === chosen));
  });
}

/** Replaces the files of a set by what `change` makes of those in each folder. Returns how many there were. */
export function changeFiles(
  board: SimBoard,
  member: string,
  set: FileSet,
  change: (files: Files[number], place: number) => Files[number],
): number {
  const all = copyFiles(board, member, set);
  for (const [place, files] of all.entries()) {
    const disk = diskOf(board, member, set.folders[place] ?? "");
    for (const name of files.keys()) disk.overwrite(name, null);
    for (const [name, bytes] of change(files, place)) disk.overwrite(name, bytes);
  }
  return all.reduce((sum, { size }) => sum + size, 0);
}

/** Other files in the place of these. A single one takes over the name, as with a misdirected write. */
export function exchanged(own: Files[number], others: Files[number] = new Map()): Files[number] {
  const [name] = own.keys();
  const [bytes] = others.values();
  return name !== undefined && bytes !== undefined && own.size + others.size === 2 ? new Map([[name, bytes]]) : others;
}

/** These files after a harm that needs no other disk. */
export function damaged(files: Files[number], harm: Harm, random: Random): Files[number] {
  if (harm === "deleted") return new Map();
  const damage = (bytes: Uint8Array): Uint8Array => {
    const at = random.between(0, Math.max(1, bytes.length));
    if (harm === "cut short") return bytes.slice(0, at);
    const start = at - (at % blockBytes);
    if (harm === "partly zeroed") return bytes.fill(0, start, start + blockBytes);
    flipBit(bytes, at, random.between(0, 8));
    return bytes;
  };
  return new Map(Array.from(files, ([name, bytes]) => [name, damage(bytes)]));
}

const blockBytes = 512;

function diskOf({ disk }: SimBoard, member: string, folder: string): SimDisk {
  if (folder === "log") return disk;
  return disk.folder(folder === "peers" ? folder : `${folder} ${member}`);
}

/** Decides which unflushed writes have reached a disk that loses its power. */

import { execFile } from "node:child_process";
import { closeSync, ftruncateSync, openSync, readFileSync, writeSync } from "node:fs";
import { relative } from "node:path";
import { promisify } from "node:util";
import { errorCode } from "../../../device/errors.ts";
import type { Random } from "../../../device/random.ts";
import { sectorBytes } from "../../../sim/kernel/tears.ts";
import { entriesIn, type FolderEntry, readBytes } from "../../base/file-system.ts";
import { count } from "../../base/words.ts";
import { systemEnvironment } from "./mount-space.ts";

const chunkBytes = 1 << 18;
/** A torn append usually ends this early. More would give back whole records, whose loss a run must show. */
const tornBytesMax = 128;

/** What a power cut has done to a file, whose path is relative to the disk. */
export type FileLoss = { readonly path: string; readonly text: string };

/** The offsets of the unflushed sectors that survive, and the size of the file afterwards. */
type Survivors = { readonly sectors: readonly number[]; readonly size: number; readonly text: string };

/**
 * Copies some of the sectors that differ from the files in `written` to those in `flushed`. A rename, removal or truncation that
 * was not flushed stays lost, with the file's unflushed writes: a journal never stores one of these before an earlier one.
 *
 * @param mayDiffer Spares the comparison of other files in `written`.
 */
export async function tearWrites(
  folders: { readonly flushed: string; readonly written: string },
  mayDiffer: (file: FolderEntry) => boolean,
  random: Random,
): Promise<readonly FileLoss[]> {
  const flushedFiles = filesByPath(folders.flushed);
  const losses: FileLoss[] = [];
  for (const [path, written] of filesByPath(folders.written)) {
    const text = mayDiffer(written) ? await tearFile(flushedFiles.get(path), written, random) : null;
    if (text !== null) losses.push({ path, text });
    flushedFiles.delete(path);
  }
  return [...losses, ...Array.from(flushedFiles.keys(), (path) => ({ path, text: "is back under this name" }))];
}

function filesByPath(folder: string): Map<string, FolderEntry> {
  const files = [...entriesIn(folder)].filter(({ stats }) => stats.isFile());
  return new Map(files.map((file) => [relative(folder, file.path), file]));
}

/** Returns what has happened to the file, or `null` if all of it was flushed. */
async function tearFile(
  flushed: FolderEntry | undefined,
  written: FolderEntry,
  random: Random,
): Promise<string | null> {
  if (flushed === undefined) return "is gone, since its name was not flushed";
  const [before, after] = [flushed.stats, written.stats];
  // ext4 gives the number of a removed file to the next new one.
  if (before.ino !== after.ino || before.birthtimeMs !== after.birthtimeMs) return "is the file that it had replaced";
  if (after.size < before.size) return "is as it was before its truncation";
  const unflushed = await differingSectors(flushed, written);
  if (unflushed.length === 0) return after.size === before.size ? null : "loses the zeros by which it had grown";
  const survivors = drawSurvivors(unflushed, before.size, after.size, random);
  const kept = store(survivors, written.path, flushed.path);
  const sizes = after.size === before.size ? "" : ` (${before.size} bytes flushed, ${after.size} written)`;
  return `had ${count(unflushed.length, "unflushed sector")} from byte ${unflushed[0]}${sizes}, and keeps ${kept}`;
}

/**
 * Prints the offsets of the sectors that differ. The flushed file counts as padded with zeros. Node cannot skip the space that a file
 * has only reserved. The ranges with data are listed first, since reserved space counts as data once it has been read ahead.
 */
const compare = `
use constant { DATA => 3, HOLE => 4, SECTOR => ${sectorBytes}, CHUNK => ${chunkBytes} };
my ($flushed, $written) = map { open(my $file, "<", $_) or die "$!\\n"; $file } @ARGV;
my ($end, @chunks) = (0);
while (my $from = sysseek($written, $end, DATA)) {
  my $hole = sysseek($written, $from, HOLE);
  for ($end = $from; $end < $hole; $end += CHUNK) { push @chunks, $end }
}
for my $from (@chunks) {
  sysseek($_, $from, 0) for $flushed, $written;
  defined sysread($flushed, my $before, CHUNK) && defined sysread($written, my $after, CHUNK) or die "$!\\n";
  $before .= "\\0" x (length($after) - length($before));
  next if $before eq $after;
  for (my $at = 0; $at < length $after; $at += SECTOR) {
    print $from + $at, "\\n" if substr($before, $at, SECTOR) ne substr($after, $at, SECTOR);
  }
}`;

async function differingSectors(flushed: FolderEntry, written: FolderEntry): Promise<readonly number[]> {
  // A server may have thousands of small files, and a process for each would take seconds.
  if (written.stats.size < chunkBytes && readFileSync(flushed.path).equals(readFileSync(written.path))) return [];
  const options = { env: systemEnvironment, maxBuffer: Number.POSITIVE_INFINITY };
  const { stdout } = await promisify(execFile)("perl", ["-e", compare, flushed.path, written.path], options);
  return stdout.split("\n").slice(0, -1).map(Number);
}

function drawSurvivors(
  unflushed: readonly number[],
  flushedSize: number,
  writtenSize: number,
  random: Random,
): Survivors {
  const appended = Math.min(writtenSize - flushedSize, tornBytesMax);
  if (appended > 0 && unflushed.every((at) => at + sectorBytes > flushedSize) && random.chance(2, 3)) {
    // A record that lacks only its last bytes is the hardest to recognize.
    const bytes = appended - 1 - random.between(0, random.chance(3, 4) ? Math.min(4, appended) : appended);
    const size = flushedSize + bytes;
    return { sectors: unflushed.filter((at) => at < size), size, text: count(bytes, "appended byte") };
  }
  const shape = random.pick(["none", "prefix", "subset"] as const);
  const sectors =
    shape === "subset"
      ? unflushed.filter(() => random.chance(1, 2))
      : unflushed.slice(0, shape === "none" ? 0 : random.between(0, unflushed.length));
  const dataEnd = Math.max(flushedSize, (sectors.at(-1) ?? -sectorBytes) + sectorBytes);
  // A file's size may reach the disk before its data.
  const size = random.chance(1, 2) ? writtenSize : Math.min(dataEnd, writtenSize);
  const some = shape === "prefix" ? `the first ${sectors.length}` : `a random ${sectors.length}`;
  return {
    sectors,
    size,
    text: `${sectors.length === 0 ? "none" : some}${size > dataEnd ? ", but ends in zeros" : ""}`,
  };
}

/** Returns what the file keeps, in words. */
function store({ sectors, size, text }: Survivors, written: string, flushed: string): string {
  const file = openSync(flushed, "r+");
  try {
    for (const group of Map.groupBy(sectors, (at) => Math.floor(at / chunkBytes)).values()) {
      const [from = 0] = group;
      const after = readBytes(written, from, Math.min((group.at(-1) ?? from) + sectorBytes, size) - from);
      const mixed = Buffer.concat([readBytes(flushed, from, after.length)], after.length);
      for (const at of group) after.copy(mixed, at - from, at - from, at - from + sectorBytes);
      writeSync(file, mixed, 0, mixed.length, from);
    }
    ftruncateSync(file, size);
    return text;
  } catch (error) {
    if (errorCode(error) !== "ENOSPC") throw error;
    return "what fits on the full disk";
  } finally {
    closeSync(file);
  }
}

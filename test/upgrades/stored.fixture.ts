/** Files that the releases wrote, in one archive for each. `write-stored.ts` creates the archives. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";

/** The commits of all releases, oldest first. */
export const releases = [
  "22ce4df",
  "6f41f11",
  "d469036",
  "82f5a524",
  "877193d6",
  "979afcb1",
  "06df1a3b",
  "f32f27a2",
  "0efc8188",
] as const;

/** One of `releases`. */
export type ReleaseName = (typeof releases)[number];

/** The only release from which a rolling update works. */
export const lastRelease: ReleaseName = releases.at(-1) ?? releases[0];

/** Whether a release is `first` or a later one. */
export function isSince(release: ReleaseName, first: ReleaseName): boolean {
  return releases.indexOf(release) >= releases.indexOf(first);
}

/** Whether a release is later than `earlier`. */
export function isAfter(release: ReleaseName, earlier: ReleaseName): boolean {
  return !isSince(earlier, release);
}

/** The content of files by their paths. */
export type Files = ReadonlyMap<string, Buffer>;

/** Values that fill more than two parts of a snapshot in format 1. */
export const ballast: ReadonlyMap<string, string> = new Map(
  ["a", "b", "c", "d", "e", "f"].map((letter) => [`ballast-${letter}`, `ü "${letter}"\n${letter.repeat(50_000)}`]),
);

type Archive = readonly (readonly [path: string, latin1: string])[];

const archives = new Map<ReleaseName, Archive>();

/** The files of a release below a folder of its archive, by their paths in that folder. */
export function readStored(release: ReleaseName, folder: string): Files {
  const all: Archive =
    archives.get(release) ?? JSON.parse(brotliDecompressSync(readFileSync(archiveOf(release))).toString());
  archives.set(release, all);
  const inside = all.filter(([path]) => path.startsWith(`${folder}/`));
  if (inside.length === 0) throw new Error(`The archive of ${release} has no folder ${folder}.`);
  return new Map(inside.map(([path, text]) => [path.slice(folder.length + 1), Buffer.from(text, "latin1")]));
}

/** Writes files below a folder. */
export function unpack(files: Files, folder: string): void {
  for (const [path, bytes] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
}

/** Replaces the archive of a release. */
export function writeStored(release: ReleaseName, files: Files): void {
  const all = Array.from(files, ([path, bytes]) => [path, bytes.toString("latin1")]);
  writeFileSync(archiveOf(release), brotliCompressSync(JSON.stringify(all)));
}

function archiveOf(release: ReleaseName): URL {
  return new URL(`./${release}.json.br`, import.meta.url);
}

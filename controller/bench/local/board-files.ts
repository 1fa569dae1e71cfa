/** The files of a local bench's boards: their configuration, and faults of their disks. */

import { randomInt } from "node:crypto";
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import type { BoardConfiguration } from "../../../device/board/configuration/configuration.ts";
import { formatBoardConfiguration } from "../../../device/board/configuration/format-configuration.ts";
import { removePath } from "../../base/file-system.ts";

/** Writes a board's configuration file and returns its path. */
export function writeConfiguration(folder: string, configuration: BoardConfiguration): string {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const path = join(folder, `${configuration.board}.yaml`);
  writeFileSync(path, formatBoardConfiguration(configuration), { mode: 0o600 });
  return path;
}

/** Empties a folder, as for a new disk. */
export function empty(folder: string): void {
  for (const name of readdirSync(folder)) removePath(join(folder, name));
}

/** The position of a flipped bit. */
export type FlippedBit = { readonly file: string; readonly offset: number };

/** Flips a random bit in the folder's files. Returns `null` if they are empty. */
export function flipBit(folder: string, draw: (below: number) => number = randomInt): FlippedBit | null {
  const files = readdirSync(folder)
    .map((name) => ({ path: join(folder, name), name }))
    .map((file) => ({ ...file, stat: statSync(file.path, { throwIfNoEntry: false }) }))
    .flatMap(({ stat, ...file }) => (stat?.isFile() === true ? [{ ...file, sizeBytes: stat.size }] : []));
  const bytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  if (bytes === 0) return null;
  let offset = draw(bytes);
  for (const { path, name, sizeBytes } of files) {
    if (offset < sizeBytes) {
      flipAt(path, offset, draw(8));
      return { file: name, offset };
    }
    offset -= sizeBytes;
  }
  return null;
}

/** Zeros the last 512 bytes written to the newest segment of a log, as after a flush that the disk had falsely confirmed. */
export function loseFlush(folder: string): void {
  const newest = readdirSync(folder)
    .filter((name) => name.startsWith("log-"))
    .sort()
    .at(-1);
  if (newest === undefined) return;
  const path = join(folder, newest);
  const bytes = readFileSync(path);
  // The file may end in zeros: preallocated space that was never written.
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1;
  writeFileSync(path, bytes.fill(0, Math.max(0, end - 512)));
}

/** Changes the file in place, since the board may be writing to it. */
function flipAt(path: string, offset: number, bit: number): void {
  const file = openSync(path, "r+");
  try {
    const byte = Buffer.alloc(1);
    readSync(file, byte, 0, 1, offset);
    byte[0] = (byte[0] ?? 0) ^ (1 << bit);
    writeSync(file, byte, 0, 1, offset);
  } finally {
    closeSync(file);
  }
}

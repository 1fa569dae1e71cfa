/** The two files of a flight recorder. Each line is a record in JSON, in the order of the records' numbers. */

import { mkdir, readFile, rename, stat } from "node:fs/promises";
import { join } from "node:path";
import { errorCode } from "../../errors.ts";
import { isObject, parseJson } from "../../json.ts";
import { retryWhileBusy } from "../disk/while-busy.mjs";

/** One file of a flight recorder, and its lines in memory. */
export type FlightFile = {
  readonly path: string;
  readonly lines: { readonly number: number; readonly text: string }[];
  /** The size of all lines. */
  bytes: number;
  /** How many of its lines have been written to the disk. */
  written: number;
  /** Whether the next write replaces the file's old content. */
  isNew: boolean;
  /** Whether the last line on the disk is incomplete. */
  isTorn: boolean;
};

const names = ["flight-a", "flight-b"] as const;

/** Reads both files, the one with the newer records last. Renames an unreadable file. Never rejects. */
export async function openFlightFiles(folder: string, readBytesMax: number): Promise<[FlightFile, FlightFile]> {
  await mkdir(folder, { recursive: true }).catch(() => {});
  const [a, b] = await Promise.all([open(folder, names[0], readBytesMax), open(folder, names[1], readBytesMax)]);
  return lastNumber(a) > lastNumber(b) ? [b, a] : [a, b];
}

async function open(folder: string, name: string, readBytesMax: number): Promise<FlightFile> {
  const path = join(folder, `${name}.jsonl`);
  const text = await readText(path, readBytesMax);
  const lines = text === null ? [] : readLines(text);
  // A torn write or a damaged disk can leave some invalid lines, but a file without any valid line is not a recorder's.
  const isReadable = text !== null && (text === "" || lines.length > 0);
  if (!isReadable) await retryWhileBusy(() => rename(path, join(folder, `${name}.unreadable`))).catch(() => {});
  return {
    path,
    lines,
    bytes: lines.reduce((bytes, line) => bytes + line.text.length, 0),
    written: lines.length,
    isNew: lines.length === 0,
    isTorn: text !== null && !text.endsWith("\n"),
  };
}

/** Returns `null` if the file is too large or cannot be read, and `""` if it does not exist. */
async function readText(path: string, bytesMax: number): Promise<string | null> {
  try {
    const { size } = await stat(path);
    return size > bytesMax ? null : await readFile(path, "latin1");
  } catch (error) {
    const isMissing = errorCode(error) === "ENOENT";
    return isMissing ? "" : null;
  }
}

/** Parses records. Skips invalid lines and those out of order. */
function readLines(text: string): FlightFile["lines"] {
  const lines: FlightFile["lines"] = [];
  for (const line of text.split("\n")) {
    const number = numberOfRecord(line);
    if (number !== null && number > (lines.at(-1)?.number ?? 0)) lines.push({ number, text: `${line}\n` });
  }
  return lines;
}

/** The number of the record in a line; `null` if the line is not a record. */
function numberOfRecord(line: string): number | null {
  const record = parseJson(line);
  if (!isObject(record) || !("happening" in record)) return null;
  const { number, boot, wallUs, monotonicUs } = record;
  const areNumbers = [number, boot, wallUs, monotonicUs].every((each) => Number.isSafeInteger(each));
  return areNumbers && typeof number === "number" ? number : null;
}

function lastNumber(file: FlightFile): number {
  return file.lines.at(-1)?.number ?? 0;
}

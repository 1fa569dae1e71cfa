/** Finds the rack that a command means: the one that `--bench` names, or else that of the folder's `bench.yaml`. */

import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readTextFile } from "../../../device/board/text-file.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { TextFile } from "../../base/built-in.ts";
import { orElse } from "../../base/file-system.ts";
import { chooseBench, findBench } from "../../base/named-files.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import { readUpFile, upFilePath } from "../local/up-file.ts";

/** A rack's description. `path` is that of its file, and `folder` has its keys. Both are absolute. */
export type Rack = {
  readonly bench: Bench;
  readonly benchFile: TextFile;
  readonly path: string;
  readonly folder: string;
};

const fileName = "bench.yaml";

/**
 * The rack that a command is for; `null` if it is for the local bench, or the folder has no rack. If the folder has both,
 * the local bench comes first, and a line on standard error says so.
 *
 * @param given the value of `--bench`
 * @param isLocalRunning whether a local bench runs in the folder
 * @throws {UserError} if a local bench has crashed in a rack's folder
 */
export async function chooseRack(
  { folder, err }: Pick<Shell, "folder" | "err">,
  given: string | undefined,
  isLocalRunning: boolean,
): Promise<Rack | null> {
  if (given !== undefined) return await readRack(given, folder);
  if (isLocalRunning) {
    if (await hasRack(folder)) err.write(`Using the local bench that runs in this folder. ${rackAdvice}\n`);
    return null;
  }
  const rack = await rackHere(folder);
  if (rack === null || readUpFile(folder) === null) return rack;
  // A write or a cut that is meant for the local bench must not go to real boards.
  throw new UserError(
    `No cluster runs in this folder: its local bench has crashed. ${rackAdvice} To make that the default again, delete ${upFilePath(folder)}.`,
  );
}

/** How to reach the folder's rack while a local bench comes first. */
export const rackAdvice = "For the rack, add --bench rack.";

/** Reads the rack that `--bench` names, as `FILE`, `rack:FILE` or `rack`. */
export async function readRack(given: string, base: string): Promise<Rack> {
  // The parser and the schema take longer to load than an operation takes.
  const { parseBench } = await import("../../../hardware/bench.ts");
  const file = /^rack(:|$)/i.test(given) ? (chooseBench(given, base).bench ?? given) : given;
  const benchFile = findBench(file, base);
  const path = resolve(base, benchFile.name);
  return { bench: parseBench(benchFile.text, benchFile.name), benchFile, path, folder: dirname(path) };
}

/** The rack of the folder's `bench.yaml`; `null` if there is no such file, or it has no addresses. */
export async function rackHere(folder: string): Promise<Rack | null> {
  if (!existsSync(join(folder, fileName))) return null;
  const rack = await readRack(fileName, folder);
  return hasAddresses(rack.bench) ? rack : null;
}

/** Whether the folder has a rack. For hints, so an invalid file counts as none. */
export async function hasRack(folder: string): Promise<boolean> {
  // Spares the commands of most local benches the time to load the parser.
  const text = orElse(() => readTextFile(join(folder, fileName)), "");
  return /address/i.test(text) && (await rackHere(folder).catch(() => null)) !== null;
}

/** Whether a bench describes machines of their own. */
export function hasAddresses({ boards, brokers }: Bench): boolean {
  return [...boards, ...brokers].some(({ address }) => address !== null);
}

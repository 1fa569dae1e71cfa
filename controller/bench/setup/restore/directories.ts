/** Reads copies of data directories, and chooses among them. */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { chooseSurvivor, type InspectedDirectory } from "../../../../device/backup/index.ts";
import { plainWord } from "../../../../device/spelling/words.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { namesIn } from "../../../base/file-system.ts";
import { type Stream, UserError } from "../../../base/shell.ts";
import { listed } from "../../../base/words.ts";
import { dataFoldersIn, LocalFolder } from "../backup/folders.ts";
import { idsIn } from "../backup/install.ts";
import { readSettled } from "../backup/unfinished.ts";
import { directoryText } from "./plan-text.ts";

/** Reads these data directories, or those directly inside them. */
export async function readCopies(base: string, paths: readonly string[]): Promise<readonly InspectedDirectory[]> {
  const folders: LocalFolder[] = [];
  for (const path of paths) {
    const folder = resolve(base, path);
    if (!existsSync(folder)) throw new UserError(`There is no file or folder ${path}.`);
    const isOfBoard = existsSync(join(folder, "log")) || idsIn(namesIn(folder)).length > 0;
    const inside = isOfBoard ? [""] : dataFoldersIn(folder);
    if (inside.length === 0)
      throw new UserError(`${path} is not a data directory and contains none. A data directory has a "log" folder.`);
    for (const name of inside) folders.push(new LocalFolder(join(path, name), join(folder, name)));
  }
  return await readSettled(folders);
}

/** Prints the data directories, and finds the best. @throws {BenchFailure} if there is none, or the operator must choose */
export function choose(
  out: Pick<Stream, "write">,
  directories: readonly InspectedDirectory[],
  from: string | undefined,
) {
  out.write(`Data directories:\n${directories.map(directoryText).join("\n")}\n`);
  if (directories.every(({ kind }) => kind === "blank")) {
    throw new BenchFailure(
      "All these folders are empty or missing. Check their paths. If the data is gone, restore a backup.",
    );
  }
  const survivors = chooseSurvivor(directories, from === undefined ? undefined : nameOfDirectory(directories, from));
  if (survivors.kind === "none") {
    throw new BenchFailure("No data directory has a readable log. Keep them all, and restore a backup.");
  }
  if (survivors.kind === "ambiguous") {
    throw new BenchFailure("The data directories belong to different clusters. Choose one with --from.");
  }
  const unknown = directories.find(({ kind }) => kind === "refused");
  if (unknown === undefined || from !== undefined) return survivors;
  throw new BenchFailure(
    `${unknown.name} may have later writes. To continue without them, add --from ${survivors.best.boot.board}.`,
  );
}

/** Resolves `--from`, which names a directory or its board. `undefined` if no directory is readable. */
function nameOfDirectory(directories: readonly InspectedDirectory[], from: string): string | undefined {
  const used = directories.filter((directory) => directory.kind === "used");
  if (used.length === 0) return undefined;
  const board = plainWord(from);
  const named = [from, board].find((each) => used.some(({ name }) => name === each));
  if (named !== undefined) return named;
  const ofBoard = chooseSurvivor(used.filter(({ boot }) => boot.board === board));
  if (ofBoard.kind === "chosen") return ofBoard.best.name;
  const problem = ofBoard.kind === "none" ? "no readable data directory" : "data from different clusters";
  throw new UserError(`--from: ${from} has ${problem}. Choose among ${listed(used.map(({ name }) => name))}.`);
}

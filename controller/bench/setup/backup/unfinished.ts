/** Finds the replacements of `install.ts` that were interrupted, reads the data that they leave valid, and ends them. */

import {
  type InspectedDirectory,
  type ReplacementStep,
  recordsFolder,
  type Settlement,
  settlementOf,
} from "../../../../device/backup/index.ts";
import { incomingPrefix } from "../../../../device/board/disk/data-folder.ts";
import { readDirectory } from "../../cluster/stopped-directories.ts";
import { asidePrefix, dataFolders, idsIn, moveIn, setAside, stagedPrefix } from "./install.ts";
import type { BoardFolder, Site } from "./site.ts";

/** A replacement that keeps at least one board from starting. */
export type Unfinished = {
  readonly id: string;
  readonly settlement: Settlement;
  /** The folders that have `incoming-ID/`. */
  readonly marked: readonly BoardFolder[];
  /** The folders that `settle` changes. */
  readonly affected: readonly BoardFolder[];
};

/** There are several only if commands were interrupted on different boards. */
export async function findUnfinished(folders: readonly BoardFolder[]): Promise<readonly Unfinished[]> {
  const ids = await Promise.all(folders.map(async (folder) => idsIn(await folder.list("."))));
  const all: Unfinished[] = [];
  for (const id of new Set(ids.flat())) {
    const marked = folders.filter((_, place) => ids[place]?.includes(id));
    const steps = await Promise.all(folders.map((folder) => stepOf(folder, id)));
    const settlement = settlementOf(steps);
    const affected = settlement === "complete" ? marked : folders.filter((_, place) => steps[place] === "blocked");
    all.push({ id, settlement, marked, affected });
  }
  return all;
}

async function stepOf(folder: BoardFolder, id: string): Promise<ReplacementStep> {
  const present = await folder.list(".");
  if (present.includes(incomingPrefix + id)) {
    const waiting = await folder.list(incomingPrefix + id);
    return dataFolders.every((name) => waiting.includes(name)) ? "blocked" : "installed";
  }
  const aside = await folder.list(asidePrefix + id);
  if (aside.length === 0) return "untouched";
  // A board that is no longer in the bench has its data set aside without a mark.
  return aside.includes("log") && present.includes("log") ? "installed" : "blocked";
}

/**
 * Reads the data that the folders will have after `settle`, without changing them.
 *
 * @param names the subfolders that the caller needs
 */
export async function readSettled(
  folders: readonly BoardFolder[],
  names: readonly string[] = dataFolders,
): Promise<readonly InspectedDirectory[]> {
  const unfinished = await findUnfinished(folders);
  const directories: InspectedDirectory[] = [];
  for (const folder of folders) {
    const own = unfinished.find(({ affected }) => affected.includes(folder));
    const holder = own && (own.settlement === "complete" ? incomingPrefix : asidePrefix) + own.id;
    const held = holder === undefined ? [] : await folder.list(holder);
    const pathOf = (name: string): string => (held.includes(name) ? `${holder}/${name}` : name);
    const copy = await folder.fetch(names.map(pathOf));
    directories.push(await readDirectory(folder.board, copy, { log: pathOf("log"), records: pathOf(recordsFolder) }));
  }
  return directories;
}

/** Completes or abandons a replacement, while its affected boards are stopped. Can itself be interrupted and repeated. */
export async function settle(site: Site, { id, settlement, marked, affected }: Unfinished): Promise<void> {
  if (settlement === "complete") {
    for (const folder of marked) await setAside(folder, id, await folder.list(incomingPrefix + id));
    return await moveIn(site, marked, id);
  }
  for (const folder of affected) await moveBack(folder, id);
  for (const folder of marked) {
    // A partly removed `incoming-ID/` would look like one whose data is in place.
    await folder.move(incomingPrefix + id, stagedPrefix + id);
    await folder.remove(stagedPrefix + id);
  }
}

async function moveBack(folder: BoardFolder, id: string): Promise<void> {
  const aside = asidePrefix + id;
  const held = await folder.list(aside);
  const names = dataFolders.filter((name) => held.includes(name));
  if (names.length === 0) return;
  await setAside(folder, `${id}-abandoned`, names);
  for (const name of names) await folder.move(`${aside}/${name}`, name);
  if (names.length === held.length) await folder.remove(aside);
}

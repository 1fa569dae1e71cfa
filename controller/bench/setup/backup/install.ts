/**
 * Replaces the data of stopped boards. Each step is complete on all boards before the next begins on any:
 *
 * 1. Write the new directory to `staged-ID/`. An interruption has changed nothing.
 * 2. Rename it to `incoming-ID/`. The board now refuses to start.
 * 3. Move the former data to `set-aside/`.
 * 4. Move the new directory into place. No board has former data by now, so two clusters never serve.
 * 5. Remove the empty `incoming-ID/`.
 *
 * The replacement takes effect with the first move of step 4. `unfinished.ts` handles interruptions.
 */

import { join } from "node:path";
import { type Backup, type NewCluster, recordsFolder, writeDirectory } from "../../../../device/backup/index.ts";
import { asideName, incomingPrefix } from "../../../../device/board/disk/data-folder.ts";
import { openFileDisk } from "../../../../device/board/disk/file-disk.ts";
import { finishTask } from "../../../../device/board/disk/finish-task.ts";
import { type BoardFolder, foldersOf, type Site } from "./site.ts";

/** With a replacement's id, the folder of step 1. */
export const stagedPrefix = "staged-";

/** With a replacement's id, the folder of the former data. */
export const asidePrefix = `${asideName}/`;

/** The subfolders that make up a data directory. The log comes last, so that a directory with its new log is complete. */
export const dataFolders: readonly string[] = [recordsFolder, "log"];

/** Step 1 for one initial member. */
export async function stage(folder: BoardFolder, id: string, next: NewCluster, state: Backup): Promise<void> {
  await folder.create(stagedPrefix + id, async (path) => {
    const log = await openFileDisk(join(path, "log"));
    const records = await openFileDisk(join(path, recordsFolder));
    try {
      await finishTask(writeDirectory({ log, records }, folder.board, next, state));
    } finally {
      await Promise.all([log.close(), records.close()]);
    }
  });
}

/** Removes what step 1 has written. */
export async function discardStaged({ founders }: Site): Promise<void> {
  for (const folder of founders) {
    for (const name of await folder.list(".")) if (name.startsWith(stagedPrefix)) await folder.remove(name);
  }
}

/** The ids of the replacements that block a data folder with these entries. */
export function idsIn(names: readonly string[]): readonly string[] {
  return names.filter((name) => name.startsWith(incomingPrefix)).map((name) => name.slice(incomingPrefix.length));
}

/** Steps 2 to 5. */
export async function switchOver(site: Site, id: string): Promise<void> {
  for (const folder of site.founders) await folder.move(stagedPrefix + id, incomingPrefix + id);
  for (const folder of foldersOf(site)) await setAside(folder, id, dataFolders);
  await moveIn(site, site.founders, id);
}

/** Steps 4 and 5, as far as they are not done. */
export async function moveIn(site: Site, folders: readonly BoardFolder[], id: string): Promise<void> {
  const incoming = incomingPrefix + id;
  for (const folder of folders) {
    const waiting = await folder.list(incoming);
    for (const name of dataFolders) if (waiting.includes(name)) await folder.move(`${incoming}/${name}`, name);
  }
  await site.onInstalled?.();
  for (const folder of folders) await folder.remove(incoming);
}

/** Step 3 for one board: makes room for the subfolders in `waiting`. */
export async function setAside(folder: BoardFolder, id: string, waiting: readonly string[]): Promise<void> {
  const aside = asidePrefix + id;
  const [present, taken] = [await folder.list("."), await folder.list(aside)];
  for (const name of dataFolders.filter((each) => present.includes(each) && waiting.includes(each))) {
    // An earlier release that starts during an interruption creates another log.
    await folder.move(name, `${aside}/${taken.includes(name) ? `${name}-${taken.length}` : name}`);
  }
}

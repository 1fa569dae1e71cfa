/**
 * Replaces the data of stopped boards. Each step is complete on all boards before the next begins on any:
 *
 * 1. Write the new card to `staged-ID/`. An interruption has changed nothing.
 * 2. Rename it to `incoming-ID/`. From the first of these on, a repeated command completes this cluster.
 * 3. Move the former data to `set-aside/`.
 * 4. Move the new card into place. No board has former data by now, so two clusters never serve.
 */

import { join } from "node:path";
import { type Backup, type NewCluster, recordsFolder, writeCard } from "../../../device/backup/index.ts";
import { incomingPrefix } from "../../../device/board/disk/data-folder.ts";
import { openFileDisk } from "../../../device/board/disk/file-disk.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { type BoardFolder, foldersOf, type Site } from "./site.ts";

const stagedPrefix = "staged-";

/** The subfolders that make up a card. The log comes last, so that a card with its new log is complete. */
export const cardFolders: readonly string[] = [recordsFolder, "log"];

/** Step 1 for one founder. */
export async function stage(folder: BoardFolder, id: string, next: NewCluster, state: Backup): Promise<void> {
  await folder.create(stagedPrefix + id, async (path) => {
    const log = await openFileDisk(join(path, "log"));
    const records = await openFileDisk(join(path, recordsFolder));
    try {
      await finishTask(writeCard({ log, records }, folder.board, next, state));
    } finally {
      await Promise.all([log.close(), records.close()]);
    }
  });
}

/** Removes what step 1 has written. Only while `findUnfinished` finds nothing. */
export async function discardStaged({ founders }: Site): Promise<void> {
  for (const folder of founders) {
    for (const name of await folder.list(".")) if (name.startsWith(stagedPrefix)) await folder.remove(name);
  }
}

/** The id of a replacement that was interrupted after step 1; otherwise `null`. */
export async function findUnfinished({ founders }: Site): Promise<string | null> {
  const names = await Promise.all(founders.map((folder) => folder.list(".")));
  const incoming = names.flat().find((name) => name.startsWith(incomingPrefix));
  return incoming?.slice(incomingPrefix.length) ?? null;
}

/** Steps 2 to 4, as far as they are not done. */
export async function switchOver(site: Site, id: string): Promise<void> {
  const [staged, incoming] = [stagedPrefix + id, incomingPrefix + id];
  for (const folder of site.founders) {
    if ((await folder.list(".")).includes(staged)) await folder.move(staged, incoming);
  }
  for (const folder of foldersOf(site)) {
    const waiting = site.former.includes(folder) ? cardFolders : await folder.list(incoming);
    if (waiting.includes("log")) await setAside(folder, id, waiting);
  }
  await site.onSetAside?.();
  for (const folder of site.founders) {
    const waiting = await folder.list(incoming);
    for (const name of cardFolders) if (waiting.includes(name)) await folder.move(`${incoming}/${name}`, name);
  }
  for (const folder of site.founders) await folder.remove(incoming);
}

/** `waiting`: the subfolders of the new card that are not in place yet. */
async function setAside(folder: BoardFolder, id: string, waiting: readonly string[]): Promise<void> {
  const aside = `set-aside/${id}`;
  const [present, taken] = [await folder.list("."), await folder.list(aside)];
  for (const name of cardFolders.filter((each) => present.includes(each) && waiting.includes(each))) {
    // An earlier release that starts during an interruption creates another log.
    await folder.move(name, `${aside}/${taken.includes(name) ? `${name}-${taken.length}` : name}`);
  }
}

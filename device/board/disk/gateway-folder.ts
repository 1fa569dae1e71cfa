/** The folder in which a gateway keeps data outside Raft's log. Its file `owner` ties the data to one member. */

import { randomBytes } from "node:crypto";
import { rename } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { Disk, Done, SetAside } from "../../storage/disk.ts";
import { type Claim, claimFolder } from "../../storage/owner-file.ts";
import { asideName } from "./data-folder.ts";
import { diskFailure } from "./disk-failure.ts";
import { type FileDisk, openFileDisk } from "./file-disk.ts";
import { finishTask, resultOf } from "./finish-task.ts";
import { Folder, makeFolder } from "./folder.ts";
import { retryWhileBusy } from "./while-busy.mjs";

/** An open folder, and a random id that changes whenever its content may have been lost. */
export type GatewayFolder = { readonly disk: FileDisk; readonly id: string; readonly setAside: SetAside };

/** Settings of `openGatewayFolder`. */
export type GatewayFolderSettings = Omit<Claim, "newId" | "setAside"> & {
  readonly openFilesMax: number;
  /** Also receives the result of each move to `set-aside/`. */
  readonly onSetAside: Done<string>;
};

/** Opens the folder for a member, and creates it if necessary. Returns `null` while `inherit` cannot decide. */
export async function openGatewayFolder(path: string, settings: GatewayFolderSettings): Promise<GatewayFolder | null> {
  const { member, inherit, openFilesMax, onSetAside } = settings;
  const disk = await openFileDisk(path, { openFilesMax });
  const setAside: SetAside = (isChosen, done) => {
    const finish: Done<string> = (result) => {
      onSetAside(result);
      done(result);
    };
    void moveAside(path, disk, isChosen).then(
      (value) => finish({ ok: true, value }),
      (error: unknown) => finish({ ok: false, error: diskFailure(path, "set aside", error) }),
    );
  };
  let id: string | null = null;
  try {
    id = await finishTask(claimFolder(disk, { member, inherit, setAside, newId: randomBytes(8).toString("hex") }));
    return id === null ? null : { disk, id, setAside };
  } finally {
    if (id === null) await disk.close();
  }
}

/** Moves files to a new folder below `set-aside/` in the same data folder, and returns its path. */
async function moveAside(path: string, disk: Disk, isChosen: (file: string) => boolean): Promise<string> {
  const files = (await resultOf<readonly string[]>((done) => disk.list(done))).filter(isChosen);
  const name = `${new Date().toISOString().slice(0, 10)}-${randomBytes(4).toString("hex")}`;
  const aside = join(dirname(path), asideName, name, basename(path));
  await makeFolder(aside);
  const target = await Folder.open(aside);
  try {
    for (const file of files) {
      await retryWhileBusy(() => rename(join(path, file), join(aside, file)));
      // The disk may have the file open, and would append to the moved one when the name is used again.
      await target.flush().finally(() => resultOf<null>((done) => disk.remove(file, done)));
    }
  } finally {
    await target.close();
  }
  return aside;
}

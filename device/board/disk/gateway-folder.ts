/** The folder in which a gateway keeps data outside Raft's log. Its file `owner` ties the data to one member. */

import { randomBytes } from "node:crypto";
import { rename } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { SetAside } from "../../storage/disk.ts";
import { type Claim, claimFolder } from "../../storage/owner-file.ts";
import { diskFailure } from "./disk-failure.ts";
import { type FileDisk, openFileDisk } from "./file-disk.ts";
import { finishTask } from "./finish-task.ts";
import { Folder, makeFolder } from "./folder.ts";
import { retryWhileBusy } from "./while-busy.mjs";

/** An open folder, and a random id that changes whenever its content may have been lost. */
export type GatewayFolder = { readonly disk: FileDisk; readonly id: string };

/** Opens the folder for a member, and creates it if necessary. Returns `null` while `claim.inherit` cannot decide. */
export async function openGatewayFolder(
  path: string,
  claim: Omit<Claim, "newId">,
  openFilesMax: number,
): Promise<GatewayFolder | null> {
  const disk = await openFileDisk(path, { openFilesMax });
  let id: string | null = null;
  try {
    id = await finishTask(claimFolder(disk, { ...claim, newId: randomBytes(8).toString("hex") }));
    return id === null ? null : { disk, id };
  } finally {
    if (id === null) await disk.close();
  }
}

/** Moves files of a gateway's folder below `set-aside/` in the same data folder. */
export function setAsideFrom(path: string): SetAside {
  return (isChosen, done) => {
    const name = `${new Date().toISOString().slice(0, 10)}-${randomBytes(4).toString("hex")}`;
    const target = join(dirname(path), "set-aside", name, basename(path));
    void moveFiles(path, target, isChosen).then(
      () => done({ ok: true, value: target }),
      (error: unknown) => done({ ok: false, error: diskFailure(target, "write", error) }),
    );
  };
}

async function moveFiles(from: string, to: string, isChosen: (file: string) => boolean): Promise<void> {
  await makeFolder(to);
  const source = await Folder.open(from);
  try {
    for (const file of (await source.list()).filter(isChosen))
      await retryWhileBusy(() => rename(join(from, file), join(to, file)));
    const target = await Folder.open(to);
    await target.flush().finally(() => target.close());
    await source.flush();
  } finally {
    await source.close();
  }
}

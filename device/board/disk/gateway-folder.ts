/** The folder in which a gateway keeps data outside Raft's log. Its file `owner` ties the data to one member. */

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { encodeOwner, ownerFile, ownerKind } from "../../storage/owner-file.ts";
import { unsealText } from "../../storage/sealed-text.ts";
import { DataFolderError } from "./data-folder-error.ts";
import { type FileDisk, openFileDisk } from "./file-disk.ts";
import { resultOf } from "./finish-task.ts";

/** An open folder, and a random id that changes whenever its content may have been lost. */
export type GatewayFolder = { readonly disk: FileDisk; readonly id: string };

/**
 * Opens the folder for a member, and creates it if necessary. Deletes the files of another member, as after the board
 * has started over. Rejects with a `DataFolderError`.
 */
export async function openGatewayFolder(path: string, member: string, openFilesMax: number): Promise<GatewayFolder> {
  const disk = await openFileDisk(path, { openFilesMax });
  try {
    const files = await resultOf<readonly string[]>((done) => disk.list(done));
    const [owner, id] = files.includes(ownerFile) ? await readOwner(path, disk) : [];
    if (owner === member && id !== undefined) return { disk, id };
    // Without a readable owner the files stay: they may be the only copy. The owner goes last, in case of a power cut.
    const foreign = owner === undefined ? [] : files.filter((file) => file !== ownerFile);
    for (const file of foreign) await resultOf<null>((done) => disk.remove(file, done));
    const newId = randomBytes(8).toString("hex");
    await resultOf<null>((done) => disk.replace(ownerFile, encodeOwner(member, newId), done));
    return { disk, id: newId };
  } catch (error) {
    await disk.close();
    throw error;
  }
}

/** The member and the id; neither if the file is damaged. */
async function readOwner(path: string, disk: FileDisk): Promise<readonly string[]> {
  const unsealed = unsealText(ownerKind, await resultOf<Uint8Array>((done) => disk.read(ownerFile, done)));
  if (unsealed.kind !== "unknown") return unsealed.kind === "valid" ? unsealed.text.trim().split(" ") : [];
  const file = join(path, ownerFile);
  throw new DataFolderError(`${file}: ${unsealed.reason}. Install the version of adrift that ran here last.`);
}

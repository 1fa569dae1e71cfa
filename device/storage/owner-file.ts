/** The file that ties a gateway's folder to one member. */

import type { Disk, Inherit, SetAside } from "./disk.ts";
import { sealText, unsealText } from "./sealed-text.ts";
import { DiskFailure, type Task, wait } from "./task.ts";

/** The file's name. */
export const ownerFile = "owner";

/** Its kind as sealed text. */
const ownerKind = "adrift-owner";

/** Encodes the file. `id` must change whenever the folder's content may have been lost. */
export function encodeOwner(member: string, id: string): Uint8Array {
  return sealText(ownerKind, `${member} ${id}\n`);
}

/** A member that wants to use a folder. */
export type Claim = {
  readonly member: string;
  /** Random. It replaces an id that does not stay. */
  readonly newId: string;
  readonly inherit: Inherit;
  readonly setAside: SetAside;
};

/** Makes a member the owner of a folder, and returns the folder's id; `null` if `inherit` has not decided. Deletes nothing. */
export function* claimFolder(disk: Disk, { member, newId, inherit, setAside }: Claim): Task<string | null> {
  const files = yield* wait<readonly string[]>((done) => disk.list(done));
  const [owner, id] = files.includes(ownerFile) ? yield* readOwner(disk) : [];
  if (owner === member && id !== undefined) return id;
  const inheritance = id === undefined ? "verify" : inherit(id);
  if (inheritance === null) return null;
  // The owner changes last, so that a power cut leads to the same decision.
  if (inheritance === "setAside" && files.length > 1)
    yield* wait<string>((done) => setAside((file) => file !== ownerFile, done));
  const nextId = inheritance === "trust" && id !== undefined ? id : newId;
  yield* wait((done) => disk.replace(ownerFile, encodeOwner(member, nextId), done));
  return nextId;
}

/** The member and the id; neither if the file is damaged. */
export function* readOwner(disk: Disk): Task<readonly string[]> {
  const unsealed = unsealText(ownerKind, yield* wait<Uint8Array>((done) => disk.read(ownerFile, done)));
  if (unsealed.kind !== "unknown") return unsealed.kind === "valid" ? unsealed.text.trim().split(" ") : [];
  const message = `${ownerFile}: ${unsealed.reason}. Install the version of adrift that ran here last.`;
  throw new DiskFailure({ kind: "failed", message });
}

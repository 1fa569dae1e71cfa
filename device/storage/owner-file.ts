/** The file that ties a gateway's folder to one member. */

import { sealText } from "./sealed-text.ts";

/** The file's name. */
export const ownerFile = "owner";

/** Its kind as sealed text. */
export const ownerKind = "adrift-owner";

/** Encodes the file. `id` must change whenever the folder's content may have been lost. */
export function encodeOwner(member: string, id: string): Uint8Array {
  return sealText(ownerKind, `${member} ${id}\n`);
}

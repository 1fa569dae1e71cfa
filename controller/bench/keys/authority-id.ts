/** Tells certificate authorities apart. */

import { existsSync } from "node:fs";
import { readTextFileOrNull } from "../../../device/board/text-file.ts";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { certificateOrNull } from "./key-folder.ts";
import { authorityFile } from "./roster.ts";

/** All authorities last equally long, so the one that expires later is the newer one. */
export type AuthorityId = { readonly publicKey: string; readonly expiresAtMs: number };

/** The authority with this certificate; `null` if the text is not one. */
export function authorityIdOf(text: string): AuthorityId | null {
  const certificate = certificateOrNull(text);
  if (certificate === null) return null;
  const publicKey = certificate.publicKey.export({ type: "spki", format: "der" }).toString("base64");
  return { publicKey, expiresAtMs: Date.parse(certificate.validTo) };
}

/** The authority that can sign in a folder of keys; `null` without its private key, as in a client's copy. */
export function authorityIn(folder: string): AuthorityId | null {
  const { certificate, privateKey } = keyFiles(folder, authorityFile);
  return existsSync(privateKey) ? authorityIdOf(readTextFileOrNull(certificate) ?? "") : null;
}

/** Whether both are known, and the same. */
export function isSameAuthority(one: AuthorityId | null, other: AuthorityId | null): boolean {
  return one !== null && one.publicKey === other?.publicKey;
}

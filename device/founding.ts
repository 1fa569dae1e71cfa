/** What distinguishes a cluster from all others of the same name: see decision 0048. */

import { isText, objectOr } from "./json.ts";

/** The identity of one founding of a cluster. */
export type Founding = {
  /** Random hexadecimal digits. */
  readonly id: string;
  /** Present while the identity of another leader may still replace it. */
  readonly isTentative?: true;
  /** Present if the cluster is older than its identity, so that a member may have entries without it. */
  readonly isInherited?: true;
};

/** The form of `Founding.id`. */
export const foundingIdPattern = /^[0-9a-f]{1,32}$/;

/** The first format with identities. */
export const foundingFormat = 6;

/** The id of an identity that can no longer change; otherwise `null`. */
export function settledIdOf(founding: Founding | null): string | null {
  return founding === null || founding.isTentative ? null : founding.id;
}

/** Parses an identity; `null` if `value` is not one. */
export function parseFounding(value: unknown): Founding | null {
  const { id, isTentative, isInherited } = objectOr(value);
  if (!isText(id) || !foundingIdPattern.test(id)) return null;
  if (isTentative === undefined && isInherited === undefined) return { id };
  if ((isTentative ?? true) !== true || (isInherited ?? true) !== true) return null;
  return { id, ...(isTentative === true && { isTentative }), ...(isInherited === true && { isInherited }) };
}

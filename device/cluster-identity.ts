/** What distinguishes a cluster from all others of the same name: see decision 0048. */

import { isCount, isList, isText, objectOr } from "./json.ts";

/** The identity that a cluster gets when it is bootstrapped. */
export type ClusterIdentity = {
  /** Random hexadecimal digits. */
  readonly id: string;
  /** Present while the identity of another leader may still replace it. */
  readonly isTentative?: true;
  /** Present if the cluster is older than its identity, so that a member may have entries without it. */
  readonly isInherited?: true;
  /** Present if a restore or a recovery has created the cluster, from format 8 on. */
  readonly lineage?: Lineage;
};

/** Which clusters a restored one replaces: see decision 0057. */
export type Lineage = {
  /** The entry of its first snapshot. It is above all indexes of the clusters that its restore could see. */
  readonly index: number;
  /** The ids of the clusters at which its chain of restores began; `null` if one of them is unknown. */
  readonly roots: readonly string[] | null;
};

/** The form of `ClusterIdentity.id`. */
export const identityPattern = /^[0-9a-f]{1,32}$/;

/** The first format with identities. */
export const identityFormat = 6;

/** The first format with lineages. */
export const lineageFormat = 8;

/** Every payload between boards contains the roots. A lineage with more counts them as unknown. */
const rootsMax = 8;

/** The format that a board must read to store this identity. */
export function formatOfIdentity({ lineage }: ClusterIdentity): number {
  return lineage === undefined ? identityFormat : lineageFormat;
}

/** The roots that a cluster's successor inherits; `null` if they are unknown. */
export function rootsOf(founding: ClusterIdentity | null): Lineage["roots"] {
  if (founding === null) return null;
  return founding.lineage === undefined ? [founding.id] : founding.lineage.roots;
}

/** The lineage of a cluster that starts at `index` in place of the `former` ones. `null` stands for an unknown identity. */
export function lineageOf(index: number, former: readonly (ClusterIdentity | null)[]): Lineage {
  // The cluster of a tentative identity may have settled on another.
  const inherited = former.map((founding) => (founding?.isTentative ? null : rootsOf(founding)));
  const roots = [...new Set(inherited.flatMap((ids) => ids ?? []))].sort();
  return { index, roots: inherited.includes(null) || roots.length > rootsMax ? null : roots };
}

/** The id of an identity that can no longer change; otherwise `null`. */
export function settledIdOf(founding: ClusterIdentity | null): string | null {
  return founding === null || founding.isTentative ? null : founding.id;
}

/**
 * Whether data with this identity is of another cluster than a running one.
 *
 * @param runningId the settled id that its boards report; `null` if they are from before identities
 */
export function isOfOtherCluster(founding: ClusterIdentity | null, runningId: string | null): boolean {
  const id = settledIdOf(founding);
  if (id === null) return false;
  return runningId === null ? founding?.isInherited !== true : id !== runningId;
}

/** Parses an identity; `null` if `value` is not one. */
export function parseIdentity(value: unknown): ClusterIdentity | null {
  const { id, isTentative, isInherited, lineage } = objectOr(value);
  if (!isId(id)) return null;
  if (lineage !== undefined) return parseRestored(id, lineage);
  if (isTentative === undefined && isInherited === undefined) return { id };
  if ((isTentative ?? true) !== true || (isInherited ?? true) !== true) return null;
  return { id, ...(isTentative === true && { isTentative }), ...(isInherited === true && { isInherited }) };
}

/** A restored cluster has its settled identity from the start. */
function parseRestored(id: string, lineage: unknown): ClusterIdentity | null {
  const { index, roots } = objectOr(lineage);
  const hasRoots = roots === null || (isList(roots) && roots.length <= rootsMax && roots.every(isId));
  return isCount(index) && hasRoots ? { id, lineage: { index, roots } } : null;
}

function isId(value: unknown): value is string {
  return isText(value) && identityPattern.test(value);
}

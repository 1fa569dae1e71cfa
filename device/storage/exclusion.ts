/** Why a data directory must serve no client. It is part of the boot record, so one atomic write stores it with its label. */

import { type ClusterIdentity, parseIdentity } from "../cluster-identity.ts";
import { isCount, isObject, isText, objectOr } from "../json.ts";
import type { LogIndex, Term } from "../raft/types.ts";

/** See decision 0057. A data directory that may serve has neither field. */
export type Exclusion = {
  /** The entry at which another board has reported this one as removed. */
  readonly removal?: { readonly index: LogIndex; readonly term: Term };
  /** The cluster that serves in place of this one, and the board that has shown that. Never cleared. */
  readonly successor?: { readonly board: string; readonly founding: ClusterIdentity };
};

/** The first format with exclusions. */
export const exclusionFormat = 11;

/** Whether there is any reason not to serve. */
export function excludes({ removal, successor }: Exclusion): boolean {
  return removal !== undefined || successor !== undefined;
}

/** Parses an exclusion; `null` if `value` is not one. */
export function parseExclusion(value: unknown): Exclusion | null {
  if (!isObject(value)) return null;
  const removal = value["removal"] === undefined ? undefined : parseRemoval(value["removal"]);
  const successor = value["successor"] === undefined ? undefined : parseSuccessor(value["successor"]);
  if (removal === null || successor === null) return null;
  return { ...(removal && { removal }), ...(successor && { successor }) };
}

/** Parses the entry of a removal; `null` if `value` is not one. */
export function parseRemoval(value: unknown): Required<Exclusion>["removal"] | null {
  const { index, term } = objectOr(value);
  return isCount(index) && isCount(term) ? { index, term } : null;
}

function parseSuccessor(value: unknown): Required<Exclusion>["successor"] | null {
  const { board, founding: written } = objectOr(value);
  const founding = parseIdentity(written);
  return isText(board) && founding !== null ? { board, founding } : null;
}

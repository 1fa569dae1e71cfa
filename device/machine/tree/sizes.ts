/** Estimates of the heap that nodes and sessions take. */

import { heapBytesOf } from "../heap-size.ts";
import { type Acl, type Identity, type NodeData, openAcl, type TreeNode } from "./node.ts";

/** A node without its path, data and permissions: its fields, and its entries in the indexes. */
export const nodeBytes = 280;

/** The estimated size of a node in bytes. */
export function nodeBytesOf(path: string, { data, acl }: TreeNode): number {
  return nodeBytes + heapBytesOf(path) + dataBytesOf(data) + aclBytesOf(acl);
}

/** The estimated size of a session in bytes. */
export function sessionBytesOf(session: {
  readonly password: string;
  readonly identities: readonly Identity[];
}): number {
  return 384 + heapBytesOf(session.password) + heapBytesOf(session.identities);
}

/** The estimated size of a node's data in bytes. */
export function dataBytesOf(data: NodeData): number {
  if (data === null) return 0;
  return typeof data === "string" ? data.length : 32 + heapBytesOf(data.base64);
}

/** All nodes share the open permissions. Others count for each node, since they may all differ. */
export function aclBytesOf(acl: Acl): number {
  const isOpen = acl === openAcl || (acl.length === 1 && String(acl[0]) === String(openAcl[0]));
  return isOpen ? 0 : heapBytesOf(acl);
}

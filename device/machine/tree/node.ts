/** The nodes of the tree: their data, permissions and counters, as ZooKeeper's clients know them. */

/** Data as stored in the log: ASCII text, or base64 for any other bytes. `null` is distinct from empty data. */
export type NodeData = null | string | { readonly base64: string };

/** When a node is deleted automatically, if at all. */
export type Lifetime =
  | { readonly kind: "persistent" }
  /** Deleted with its session. */
  | { readonly kind: "ephemeral"; readonly session: number }
  /** Its session has expired, but its parent has a lock-delay. Deleted after it; up to format 3 at `untilMs` by the cluster's time. */
  | { readonly kind: "delayed"; readonly session: number; readonly untilMs: number }
  /** Deleted some time after its last child. */
  | { readonly kind: "container" }
  /** Deleted when it has had no children and no new data for `ttlMs`. */
  | { readonly kind: "ttl"; readonly ttlMs: number };

/** An identity of a client: a scheme, such as `digest`, and an id within that scheme. */
export type Identity = readonly [scheme: string, id: string];

/** The identities of a client without a session. */
export const noIdentities: readonly Identity[] = [];

/** One ACL entry: a bit mask of `permission` values for one identity. */
export type AclEntry = readonly [permissions: number, scheme: string, id: string];

/** The permissions of a node. */
export type Acl = readonly AclEntry[];

/** The bits of `AclEntry`. */
export const permission = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;

/** Everything is permitted to everyone. */
export const openAcl: Acl = [[permission.all, "world", "anyone"]];

/**
 * A node. It is immutable: a change replaces it, so that a snapshot can share it. A zxid is the number of a change, see
 * `zxidOf`.
 */
export type TreeNode = {
  readonly data: NodeData;
  /** Shared by all nodes with the same permissions. */
  readonly acl: Acl;
  readonly lifetime: Lifetime;
  /** The zxids of the node's creation, of its last data change, and of the last creation or deletion of a child. */
  readonly czxid: number;
  readonly mzxid: number;
  readonly pzxid: number;
  /** The cluster's time of `czxid` and `mzxid`. */
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  /** The number of changes of the data and of the permissions. */
  readonly version: number;
  readonly aclVersion: number;
  /** The number of children ever created. Sequential names use it, so it must never decrease. */
  readonly childrenCreated: number;
  /** How long the ephemeral children of an expired session remain; 0: not at all. */
  readonly lockDelayMs: number;
};

/** The maximum number of changes in one entry of the log. */
const changesPerEntryMax = 65_536;

/** The number of a change: the entry's index and the position in that entry. Exact for 137 billion entries. */
export function zxidOf(index: number, position: number): number {
  return index * changesPerEntryMax + position;
}

/** The index of the entry that made a change. */
export function indexOfZxid(zxid: number): number {
  return Math.floor(zxid / changesPerEntryMax);
}

/** The number of bytes in a node's data. */
export function dataLengthOf(data: NodeData): number {
  if (data === null) return 0;
  if (typeof data === "string") return data.length;
  const { base64 } = data;
  const padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
  return (base64.length / 4) * 3 - padding;
}

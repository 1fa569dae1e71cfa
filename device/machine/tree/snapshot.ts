/**
 * The snapshot format of the tree: one item for each session, each node, and each extra chunk of a node's data. Fields
 * with their default value are omitted, since most nodes have only defaults.
 */

import { isCount, type Json, type JsonObject, objectOr, toAsciiJson } from "../../json.ts";
import { isAcl, isData, isIdentities } from "./command.ts";
import { type Lifetime, type NodeData, openAcl, type TreeNode } from "./node.ts";
import type { TreeRules } from "./rules.ts";
import type { TreeSession } from "./sessions.ts";

/** An item of a snapshot. */
export type TreeItem =
  | { readonly kind: "last"; readonly zxid: number }
  | { readonly kind: "session"; readonly session: TreeSession }
  | { readonly kind: "node"; readonly path: string; readonly node: TreeNode }
  /** Continues the data of the node before it. */
  | { readonly kind: "more"; readonly data: string };

/** The maximum number of data characters in one item. It must be a multiple of four, for base64. */
const dataLengthMax = 48 * 1024;

/** The items of a snapshot, generated lazily. */
export function* itemsOf(
  lastZxid: number,
  sessions: readonly TreeSession[],
  nodes: Iterable<readonly [path: string, node: TreeNode]>,
  rules: TreeRules,
): Generator<Json> {
  // A cluster that does not use the tree stores nothing about it.
  if (lastZxid === 0) return;
  yield { last: lastZxid };
  for (const { id, owner, password, timeoutMs, identities } of sessions) {
    yield { session: id, owner, password, timeoutMs, identities };
  }
  for (const [path, node] of nodes) {
    const text = textOf(node.data);
    yield nodeItem(path, node, rules);
    for (let at = dataLengthMax; at < text.length; at += dataLengthMax)
      yield { more: text.slice(at, at + dataLengthMax) };
  }
}

/** Reads an item. Throws if it is invalid. */
export function readItem(item: Json): TreeItem {
  const fields = objectOr(item);
  const { last, more, session, path } = fields;
  if (isCount(last)) return { kind: "last", zxid: last };
  if (typeof more === "string") return { kind: "more", data: more };
  const read = session === undefined ? nodeOf(fields) : sessionOf(fields);
  if (read !== null && "id" in read) return { kind: "session", session: read };
  if (read !== null && typeof path === "string") return { kind: "node", path, node: read };
  throw new Error(`This is not an item of the tree's state: ${toAsciiJson(item).slice(0, 80)}.`);
}

/** Appends a chunk to a node's data. */
export function withMore(data: NodeData, more: string): NodeData {
  return typeof data === "string" || data === null ? textOf(data) + more : { base64: data.base64 + more };
}

function textOf(data: NodeData): string {
  if (data === null) return "";
  return typeof data === "string" ? data : data.base64;
}

function nodeItem(path: string, node: TreeNode, rules: TreeRules): Json {
  const { data, acl, lifetime, czxid, mzxid, pzxid, ctimeMs, mtimeMs, version, aclVersion, lockDelayMs } = node;
  const childrenCreated = rules.snapshotCounter(node);
  const text = textOf(data).slice(0, dataLengthMax);
  return {
    path,
    data: typeof data === "object" && data !== null ? { base64: text } : data === null ? null : text,
    czxid,
    ctimeMs,
    ...(mzxid === czxid ? {} : { mzxid, mtimeMs }),
    ...(pzxid === czxid ? {} : { pzxid }),
    ...(version === 0 ? {} : { version }),
    ...(aclVersion === 0 ? {} : { aclVersion }),
    ...(childrenCreated === 0 ? {} : { childrenCreated }),
    ...(acl === openAcl ? {} : { acl }),
    ...(lifetime.kind === "persistent" ? {} : { lifetime }),
    ...(lockDelayMs === 0 ? {} : { lockDelayMs }),
  };
}

function nodeOf(fields: JsonObject): TreeNode | null {
  const { data, czxid, ctimeMs, acl = openAcl } = fields;
  const { mzxid = czxid, mtimeMs = ctimeMs, pzxid = czxid } = fields;
  const { version = 0, aclVersion = 0, childrenCreated = 0, lockDelayMs = 0 } = fields;
  const lifetime = lifetimeOf(fields["lifetime"]);
  if (lifetime === null || !isData(data) || !isAcl(acl)) return null;
  if (!isCount(czxid) || !isCount(mzxid) || !isCount(pzxid) || !isCount(ctimeMs) || !isCount(mtimeMs)) return null;
  if (!isCount(version) || !isCount(aclVersion) || !isCount(childrenCreated) || !isCount(lockDelayMs)) return null;
  return {
    data,
    acl,
    lifetime,
    czxid,
    mzxid,
    pzxid,
    ctimeMs,
    mtimeMs,
    version,
    aclVersion,
    childrenCreated,
    lockDelayMs,
  };
}

const persistent: Lifetime = { kind: "persistent" };

function lifetimeOf(value: Json | undefined): Lifetime | null {
  if (value === undefined) return persistent;
  const { kind, session, untilMs, ttlMs } = objectOr(value);
  switch (kind) {
    case "ephemeral":
      return isCount(session) ? { kind, session } : null;
    case "delayed":
      return isCount(session) && isCount(untilMs) ? { kind, session, untilMs } : null;
    case "container":
      return { kind };
    case "ttl":
      return isCount(ttlMs) ? { kind, ttlMs } : null;
    default:
      return null;
  }
}

function sessionOf({ session: id, owner, password, timeoutMs, identities }: JsonObject): TreeSession | null {
  if (!isCount(id) || typeof owner !== "string" || typeof password !== "string") return null;
  return isCount(timeoutMs) && isIdentities(identities) ? { id, owner, password, timeoutMs, identities } : null;
}

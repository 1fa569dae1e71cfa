/** Decodes the requests of ZooKeeper's clients. */

import { isCount } from "../../machine/json-shape.ts";
import type { Acl, AclEntry, NodeData, Operation } from "../../machine/tree/index.ts";
import { RecordReader } from "./records.ts";

/** The types of requests, with the protocol's numbers. */
export const requestType = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  setAcl: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  createTtl: 21,
  auth: 100,
  setWatches: 101,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  closeSession: -11,
} as const;

/** The first frame of a connection. */
export type ConnectRequest = {
  readonly lastZxid: number;
  readonly timeoutMs: number;
  /** The session to resume; 0 for a new one. */
  readonly session: number;
  /** 16 bytes. */
  readonly password: Uint8Array;
  /** Whether the request has the last field, which some clients leave out. The response must then lack it too. */
  readonly hasReadOnly: boolean;
};

/** What a watch waits for: `child` for children, `data` for all else, `any` for both. */
export type WatchKind = "child" | "data" | "any";

/** The watches that a client had on its previous connection. */
export type OldWatches = {
  readonly zxid: number;
  readonly data: readonly string[];
  readonly exists: readonly string[];
  readonly child: readonly string[];
  readonly persistent: readonly string[];
  readonly recursive: readonly string[];
};

/** An operation, and the number of the request type that determines its response. */
export type TypedOperation = { readonly type: number; readonly operation: Operation };

/** A request that changes the tree or its session, and needs an entry in the log. */
export type WriteBody =
  | ({ readonly kind: "operation" } & TypedOperation)
  | { readonly kind: "multi"; readonly operations: readonly TypedOperation[] }
  | { readonly kind: "auth"; readonly scheme: string; readonly credentials: Uint8Array }
  | { readonly kind: "closeSession" };

/** A request that a board answers from its own state. */
export type ReadBody =
  | { readonly kind: "exists"; readonly path: string; readonly watch: boolean }
  | {
      readonly kind: "getData" | "getChildren" | "getChildren2";
      readonly path: string;
      readonly watch: boolean;
    }
  | { readonly kind: "getAcl" | "getAllChildrenNumber" | "getEphemerals"; readonly path: string }
  | { readonly kind: "addWatch"; readonly path: string; readonly isRecursive: boolean }
  | { readonly kind: "checkWatches" | "removeWatches"; readonly path: string; readonly watch: WatchKind }
  | { readonly kind: "setWatches"; readonly watches: OldWatches }
  | { readonly kind: "whoAmI" };

/** The content of a request. */
export type RequestBody =
  | WriteBody
  | ReadBody
  | { readonly kind: "sync"; readonly path: string }
  | { readonly kind: "ping" | "reconfig" | "unknown" };

/** A request, and the id that the client assigned to it. */
export type ClientRequest = { readonly xid: number; readonly body: RequestBody };

/** Decodes the first frame; `null` if it is malformed. */
export function decodeConnect(frame: Uint8Array): ConnectRequest | null {
  const reader = new RecordReader(frame);
  // The version of the protocol, always 0.
  reader.int();
  const lastZxid = reader.long();
  const timeoutMs = reader.int();
  const number = reader.long();
  const session = isCount(number) ? number : foreignSession;
  const password = reader.bytes() ?? new Uint8Array();
  const hasReadOnly = reader.left > 0;
  return reader.isMalformed ? null : { lastZxid, timeoutMs, session, password, hasReadOnly };
}

/** Replaces the session ids of real ZooKeeper servers, which are larger than ours. They count as expired. */
const foreignSession = Number.MAX_SAFE_INTEGER;

/** Decodes any other frame; `null` if it is malformed. */
export function decodeRequest(frame: Uint8Array): ClientRequest | null {
  const reader = new RecordReader(frame);
  const xid = reader.int();
  const body = readBody(reader, reader.int());
  return reader.isMalformed || body === null ? null : { xid, body };
}

function readBody(reader: RecordReader, type: number): RequestBody | null {
  switch (type) {
    case requestType.create:
    case requestType.create2:
    case requestType.createContainer:
    case requestType.createTtl:
    case requestType.delete:
    case requestType.setData:
    case requestType.setAcl: {
      const operation = readOperation(reader, type);
      return operation === null ? null : { kind: "operation", type, operation };
    }
    case requestType.multi:
      return readMulti(reader);
    case requestType.exists:
      return { kind: "exists", ...readWatched(reader) };
    case requestType.getData:
      return { kind: "getData", ...readWatched(reader) };
    case requestType.getChildren:
      return { kind: "getChildren", ...readWatched(reader) };
    case requestType.getChildren2:
      return { kind: "getChildren2", ...readWatched(reader) };
    case requestType.getAcl:
      return { kind: "getAcl", path: reader.string() };
    case requestType.getAllChildrenNumber:
      return { kind: "getAllChildrenNumber", path: reader.string() };
    case requestType.getEphemerals:
      return { kind: "getEphemerals", path: reader.string() };
    case requestType.sync:
      return { kind: "sync", path: reader.string() };
    case requestType.addWatch:
      return { kind: "addWatch", path: reader.string(), isRecursive: reader.int() === 1 };
    case requestType.checkWatches:
      return { kind: "checkWatches", path: reader.string(), watch: readWatchKind(reader) };
    case requestType.removeWatches:
      return { kind: "removeWatches", path: reader.string(), watch: readWatchKind(reader) };
    case requestType.setWatches:
    case requestType.setWatches2:
      return { kind: "setWatches", watches: readOldWatches(reader, type === requestType.setWatches2) };
    case requestType.auth:
      reader.int();
      return { kind: "auth", scheme: reader.string(), credentials: reader.bytes() ?? new Uint8Array() };
    case requestType.ping:
      return { kind: "ping" };
    case requestType.whoAmI:
      return { kind: "whoAmI" };
    case requestType.reconfig:
      return { kind: "reconfig" };
    case requestType.closeSession:
      return { kind: "closeSession" };
    default:
      return { kind: "unknown" };
  }
}

/** Reads the record of an operation; `null` if the type has none. */
function readOperation(reader: RecordReader, type: number): Operation | null {
  const path = reader.string();
  switch (type) {
    case requestType.create:
    case requestType.create2:
    case requestType.createContainer:
    case requestType.createTtl:
      return readCreate(reader, path, type === requestType.createTtl);
    case requestType.delete:
      return { op: "delete", path, version: reader.int() };
    case requestType.setData:
      return { op: "setData", path, data: reader.data(), version: reader.int() };
    case requestType.setAcl:
      return { op: "setAcl", path, acl: readAcl(reader), version: reader.int() };
    case requestType.check:
      return { op: "check", path, version: reader.int() };
    default:
      return null;
  }
}

/** The kinds of new nodes, by their flags. */
const creations: readonly Pick<Extract<Operation, { op: "create" }>, "kind" | "sequential">[] = [
  {},
  { kind: "ephemeral" },
  { sequential: true },
  { kind: "ephemeral", sequential: true },
  { kind: "container" },
  { kind: "ttl" },
  { kind: "ttl", sequential: true },
];

function readCreate(reader: RecordReader, path: string, hasTtl: boolean): Operation | null {
  const data: NodeData = reader.data();
  const acl = readAcl(reader);
  const creation = creations[reader.int()];
  if (creation === undefined) return null;
  const created = { op: "create", path, data, ...(isOpen(acl) ? {} : { acl }), ...creation } as const;
  const ttlMs = hasTtl ? Math.min(Math.max(0, reader.long()), Number.MAX_SAFE_INTEGER) : 0;
  if (hasTtl === (creation.kind === "ttl")) return hasTtl ? { ...created, ttlMs } : created;
  // The mode contradicts the type of the request. The tree refuses a time to live of 0 with the right error.
  return { ...created, kind: "ttl", ttlMs: 0 };
}

function readAcl(reader: RecordReader): Acl {
  return reader.list((entry): AclEntry => [entry.int(), entry.string(), entry.string()]);
}

/** Whether the ACL permits everything to everyone, as it does for nearly all nodes. The log omits such an ACL. */
function isOpen([entry, ...others]: Acl): boolean {
  return entry?.[0] === 31 && entry[1] === "world" && entry[2] === "anyone" && others.length === 0;
}

function readMulti(reader: RecordReader): RequestBody | null {
  const operations: TypedOperation[] = [];
  while (!reader.isMalformed) {
    const type = reader.int();
    const isEnd = reader.bool();
    reader.int();
    if (isEnd) return { kind: "multi", operations };
    const operation = readOperation(reader, type);
    if (operation === null) return null;
    operations.push({ type, operation });
  }
  return null;
}

function readWatched(reader: RecordReader): { readonly path: string; readonly watch: boolean } {
  return { path: reader.string(), watch: reader.bool() };
}

function readWatchKind(reader: RecordReader): WatchKind {
  const kind = reader.int();
  return kind === 1 ? "child" : kind === 2 ? "data" : "any";
}

function readOldWatches(reader: RecordReader, hasPersistent: boolean): OldWatches {
  const paths = (): readonly string[] => reader.list((item) => item.string());
  const old = { zxid: reader.long(), data: paths(), exists: paths(), child: paths() };
  return hasPersistent
    ? { ...old, persistent: paths(), recursive: paths() }
    : { ...old, persistent: [], recursive: [] };
}

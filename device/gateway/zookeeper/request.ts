/** Decodes the requests of ZooKeeper's clients. */

import { isCount } from "../../json.ts";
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
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  closeSession: -11,
} as const;

type TypeName = keyof typeof requestType;

const typeNames = new Map<number, TypeName>(
  Object.entries(requestType).map(([name, type]) => [type, name as TypeName]),
);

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

/** The watches that a client asks for or removes: those of one type, or `any`. */
export type WatchKind = "child" | "data" | "any" | "persistent" | "recursive";

/** The protocol's numbers for them, from 1 on. */
export const watchKinds: readonly WatchKind[] = ["child", "data", "any", "persistent", "recursive"];

/** One read of a `multiRead`. It sets no watch. */
export type ReadOperation = { readonly kind: "getData" | "getChildren"; readonly path: string };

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
  | { readonly kind: "digest"; readonly credentials: Uint8Array }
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
  | { readonly kind: "multiRead"; readonly operations: readonly ReadOperation[] }
  | { readonly kind: "setWatches"; readonly watches: OldWatches }
  | { readonly kind: "whoAmI" };

/** The content of a request. */
export type RequestBody =
  | WriteBody
  | ReadBody
  | { readonly kind: "sync"; readonly path: string }
  /** Credentials of another scheme than `digest`. */
  | { readonly kind: "auth"; readonly scheme: string }
  /** `malformed`: the type is known, but the record is incomplete or has an impossible value. */
  | { readonly kind: "ping" | "reconfig" | "sasl" | "unknown" | "malformed" };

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

/** Decodes any other frame; `null` if it lacks the header. */
export function decodeRequest(frame: Uint8Array): ClientRequest | null {
  const reader = new RecordReader(frame);
  const xid = reader.int();
  const type = reader.int();
  if (reader.isMalformed) return null;
  const body = readBody(reader, type);
  return { xid, body: reader.isMalformed || body === null ? { kind: "malformed" } : body };
}

function readBody(reader: RecordReader, type: number): RequestBody | null {
  const kind = typeNames.get(type);
  switch (kind) {
    case "create":
    case "create2":
    case "createContainer":
    case "createTtl":
    case "delete":
    case "setData":
    case "setAcl": {
      const operation = readOperation(reader, type);
      return operation && { kind: "operation", type, operation };
    }
    case "multi": {
      const operations = readMulti(reader, readTypedOperation);
      return operations && { kind, operations };
    }
    case "multiRead": {
      const operations = readMulti(reader, readReadOperation);
      return operations && { kind, operations };
    }
    case "exists":
    case "getData":
    case "getChildren":
    case "getChildren2":
      return { kind, path: reader.string(), watch: reader.bool() };
    case "getAcl":
    case "getAllChildrenNumber":
    case "getEphemerals":
    case "sync":
      return { kind, path: reader.string() };
    case "addWatch":
      return readAddWatch(reader);
    case "checkWatches":
    case "removeWatches":
      return readWatchKind(reader, kind);
    case "setWatches":
    case "setWatches2":
      return { kind: "setWatches", watches: readOldWatches(reader, kind === "setWatches2") };
    case "auth":
      return readAuth(reader);
    case "sasl":
    case "ping":
    case "whoAmI":
    case "reconfig":
    case "closeSession":
      return { kind };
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

function readCreate(reader: RecordReader, path: string, hasTtl: boolean): Operation {
  const data: NodeData = reader.data();
  const acl = readAcl(reader);
  const creation = creations[reader.int()];
  const created = { op: "create", path, data, ...(isOpen(acl) ? {} : { acl }), ...creation } as const;
  const ttlMs = hasTtl ? Math.min(Math.max(0, reader.long()), Number.MAX_SAFE_INTEGER) : 0;
  if (creation !== undefined && hasTtl === (creation.kind === "ttl")) return hasTtl ? { ...created, ttlMs } : created;
  // The mode is unknown, or contradicts the type of the request. The tree refuses a time to live of 0 with the right error.
  return { ...created, kind: "ttl", ttlMs: 0 };
}

function readAcl(reader: RecordReader): Acl {
  return reader.list((entry): AclEntry => [entry.int(), entry.string(), entry.string()]);
}

/** Whether the ACL permits everything to everyone, as it does for nearly all nodes. The log omits such an ACL. */
function isOpen([entry, ...others]: Acl): boolean {
  return entry?.[0] === 31 && entry[1] === "world" && entry[2] === "anyone" && others.length === 0;
}

/** Reads the operations of a `multi` or `multiRead`; `null` if `read` refuses one. */
function readMulti<Item>(
  reader: RecordReader,
  read: (reader: RecordReader, type: number) => Item | null,
): Item[] | null {
  const operations: Item[] = [];
  while (!reader.isMalformed) {
    const type = reader.int();
    const isEnd = reader.bool();
    reader.int();
    if (isEnd) return operations;
    const operation = read(reader, type);
    if (operation === null) return null;
    operations.push(operation);
  }
  return null;
}

function readTypedOperation(reader: RecordReader, type: number): TypedOperation | null {
  const operation = readOperation(reader, type);
  return operation === null ? null : { type, operation };
}

function readReadOperation(reader: RecordReader, type: number): ReadOperation | null {
  const path = reader.string();
  // It sets no watch, whatever its flag says.
  reader.bool();
  if (type === requestType.getData) return { kind: "getData", path };
  return type === requestType.getChildren ? { kind: "getChildren", path } : null;
}

function readAuth(reader: RecordReader): RequestBody {
  reader.int();
  const scheme = reader.string();
  const credentials = reader.bytes() ?? new Uint8Array();
  return scheme === "digest" ? { kind: "digest", credentials } : { kind: "auth", scheme };
}

function readAddWatch(reader: RecordReader): RequestBody | null {
  const path = reader.string();
  const mode = reader.int();
  return mode === 0 || mode === 1 ? { kind: "addWatch", path, isRecursive: mode === 1 } : null;
}

function readWatchKind(reader: RecordReader, kind: "checkWatches" | "removeWatches"): RequestBody | null {
  const path = reader.string();
  const watch = watchKinds[reader.int() - 1];
  return watch === undefined ? null : { kind, path, watch };
}

function readOldWatches(reader: RecordReader, hasPersistent: boolean): OldWatches {
  const paths = (): readonly string[] => reader.list((item) => item.string());
  const old = { zxid: reader.long(), data: paths(), exists: paths(), child: paths() };
  return hasPersistent
    ? { ...old, persistent: paths(), recursive: paths() }
    : { ...old, persistent: [], recursive: [] };
}

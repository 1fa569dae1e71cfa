/** The client's side of the protocol, for simulated clients and tests: encodes requests and decodes what comes back. */

import type { Acl, NodeData } from "../../machine/tree/index.ts";
import { openAcl } from "../../machine/tree/index.ts";
import { RecordReader, RecordWriter } from "./records.ts";
import { type OldWatches, requestType, type WatchKind, watchKinds } from "./request.ts";
import { type EventType, eventXid, writeAcl, writeMultiHeader } from "./response.ts";

/** The modes of a new node, with the protocol's numbers. */
const createMode = {
  persistent: 0,
  ephemeral: 1,
  sequential: 2,
  ephemeralSequential: 3,
  container: 4,
  ttl: 5,
  ttlSequential: 6,
} as const;

/** A request of a client. `type` is a name in `requestType`; the other fields are those of its record. */
export type Asked =
  | {
      readonly type: "create" | "create2" | "createContainer" | "createTtl";
      readonly path: string;
      readonly data?: NodeData;
      readonly acl?: Acl;
      readonly mode?: keyof typeof createMode;
      readonly ttlMs?: number;
    }
  | { readonly type: "delete" | "check"; readonly path: string; readonly version?: number }
  | { readonly type: "setData"; readonly path: string; readonly data: NodeData; readonly version?: number }
  | { readonly type: "setAcl"; readonly path: string; readonly acl: Acl; readonly version?: number }
  | {
      readonly type: "exists" | "getData" | "getChildren" | "getChildren2";
      readonly path: string;
      readonly watch?: boolean;
    }
  | { readonly type: "getAcl" | "sync" | "getEphemerals" | "getAllChildrenNumber"; readonly path: string }
  | { readonly type: "multi" | "multiRead"; readonly operations: readonly Asked[] }
  | { readonly type: "addWatch"; readonly path: string; readonly isRecursive: boolean }
  | { readonly type: "checkWatches" | "removeWatches"; readonly path: string; readonly watch: WatchKind }
  | { readonly type: "setWatches2"; readonly watches: OldWatches }
  | { readonly type: "auth"; readonly scheme: string; readonly credentials: string }
  | { readonly type: "ping" | "whoAmI" | "closeSession" | "reconfig" | "sasl" };

/** A node's metadata: zxids, times, versions and sizes. */
export type Stat = {
  readonly czxid: number;
  readonly mzxid: number;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly cversion: number;
  readonly aclVersion: number;
  readonly ephemeralOwner: number;
  readonly dataLength: number;
  readonly childCount: number;
  readonly pzxid: number;
};

/** A message to a client, after the handshake. `record` reads the fields after the header. */
export type Message =
  | { readonly kind: "event"; readonly type: EventType; readonly path: string; readonly zxid: number }
  | {
      readonly kind: "response";
      readonly xid: number;
      readonly zxid: number;
      readonly error: number;
      readonly record: RecordReader;
    };

/** The session that a client got. `timeoutMs` 0 means that its old session has expired. */
export type Session = { readonly timeoutMs: number; readonly session: number; readonly password: Uint8Array };

/** Encodes the first frame of a connection. */
export function encodeConnect({
  lastZxid,
  timeoutMs,
  session,
  password,
}: Session & { readonly lastZxid: number }): Uint8Array {
  const writer = new RecordWriter();
  writer.frame(() => {
    writer.int(0);
    writer.long(lastZxid);
    writer.int(timeoutMs);
    writer.long(session);
    writer.bytes(password);
    writer.bool(false);
  });
  return writer.take();
}

/** Decodes the response to the first frame. */
export function decodeConnected(frame: Uint8Array): Session {
  const reader = new RecordReader(frame);
  reader.int();
  return { timeoutMs: reader.int(), session: reader.long(), password: reader.bytes() ?? new Uint8Array() };
}

/** Encodes a request. */
export function encodeRequest(xid: number, asked: Asked): Uint8Array {
  const writer = new RecordWriter();
  writer.frame(() => {
    writer.int(xid);
    writer.int(requestType[asked.type]);
    writeRecord(writer, asked);
  });
  return writer.take();
}

/** Decodes a message. */
export function decodeMessage(frame: Uint8Array): Message {
  const record = new RecordReader(frame);
  const header = { xid: record.int(), zxid: record.long(), error: record.int() };
  if (header.xid !== eventXid) return { kind: "response", ...header, record };
  const type = record.int() as EventType;
  record.int();
  return { kind: "event", type, path: record.string(), zxid: header.zxid };
}

/** Reads a node's `Stat` from a response. */
export function readStat(reader: RecordReader): Stat {
  return {
    czxid: reader.long(),
    mzxid: reader.long(),
    ctimeMs: reader.long(),
    mtimeMs: reader.long(),
    version: reader.int(),
    cversion: reader.int(),
    aclVersion: reader.int(),
    ephemeralOwner: reader.long(),
    dataLength: reader.int(),
    childCount: reader.int(),
    pzxid: reader.long(),
  };
}

function writeRecord(writer: RecordWriter, asked: Asked): void {
  switch (asked.type) {
    case "create":
    case "create2":
    case "createContainer":
    case "createTtl":
      writer.string(asked.path);
      writer.data(asked.data ?? null);
      writeAcl(writer, asked.acl ?? openAcl);
      writer.int(createMode[asked.mode ?? "persistent"]);
      if (asked.type === "createTtl") writer.long(asked.ttlMs ?? 0);
      return;
    case "delete":
    case "check":
      writer.string(asked.path);
      writer.int(asked.version ?? -1);
      return;
    case "setData":
      writer.string(asked.path);
      writer.data(asked.data);
      writer.int(asked.version ?? -1);
      return;
    case "setAcl":
      writer.string(asked.path);
      writeAcl(writer, asked.acl);
      writer.int(asked.version ?? -1);
      return;
    case "exists":
    case "getData":
    case "getChildren":
    case "getChildren2":
      writer.string(asked.path);
      writer.bool(asked.watch ?? false);
      return;
    case "getAcl":
    case "sync":
    case "getEphemerals":
    case "getAllChildrenNumber":
      writer.string(asked.path);
      return;
    case "multi":
    case "multiRead":
      for (const operation of asked.operations) {
        writeMultiHeader(writer, requestType[operation.type], false, -1);
        writeRecord(writer, operation);
      }
      writeMultiHeader(writer, -1, true, -1);
      return;
    case "addWatch":
      writer.string(asked.path);
      writer.int(asked.isRecursive ? 1 : 0);
      return;
    case "checkWatches":
    case "removeWatches":
      writer.string(asked.path);
      writer.int(watchKinds.indexOf(asked.watch) + 1);
      return;
    case "setWatches2": {
      const { zxid, data, exists, child, persistent, recursive } = asked.watches;
      writer.long(zxid);
      for (const paths of [data, exists, child, persistent, recursive]) {
        writer.list(paths, paths.length, (path) => writer.string(path));
      }
      return;
    }
    case "auth":
      writer.int(0);
      writer.string(asked.scheme);
      writer.string(asked.credentials);
      return;
    case "sasl":
      writer.string("");
      return;
    case "ping":
    case "whoAmI":
    case "closeSession":
    case "reconfig":
      return;
    default:
      asked satisfies never;
  }
}

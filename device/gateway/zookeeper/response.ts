/** Encodes the responses to ZooKeeper's clients, and the events of their watches. */

import { type Acl, type AppliedOperation, dataLengthOf, type TreeNode, treeError } from "../../machine/tree/index.ts";
import type { RecordWriter } from "./records.ts";
import { requestType } from "./request.ts";

/** The types of events, with the protocol's numbers. */
export const eventType = { created: 1, deleted: 2, dataChanged: 3, childrenChanged: 4 } as const;

/** One of `eventType`. */
export type EventType = (typeof eventType)[keyof typeof eventType];

/** The xid of a watch event, which has no request. */
export const eventXid = -1;
/** The xid of every ping and its response. */
export const pingXid = -2;

/** The session that a client gets. */
export type ConnectResponse = {
  readonly timeoutMs: number;
  readonly session: number;
  readonly password: Uint8Array;
  readonly hasReadOnly: boolean;
};

/** Writes the response to the first frame. A timeout of 0 means that the session has expired. */
export function writeConnected(writer: RecordWriter, response: ConnectResponse): void {
  writer.frame(() => {
    writer.int(0);
    writer.int(response.timeoutMs);
    writer.long(response.session);
    writer.bytes(response.password);
    if (response.hasReadOnly) writer.bool(false);
  });
}

/** Writes a response. `error` 0 means success; only then does the response have a record, which `write` adds. */
export function writeResponse(
  writer: RecordWriter,
  { xid, zxid, error = 0 }: { readonly xid: number; readonly zxid: number; readonly error?: number },
  write: () => void = () => undefined,
): void {
  writer.frame(() => {
    writer.int(xid);
    writer.long(zxid);
    writer.int(error);
    if (error === 0) write();
  });
}

/** Refuses SASL. Java's client ignores the error, and reports the failure when it finds no token after the header. */
export function writeSaslRefusal(writer: RecordWriter, xid: number): void {
  writer.frame(() => {
    writer.int(xid);
    writer.long(0);
    writer.int(treeError.authenticationFailed);
    writer.data(null);
  });
}

/** Writes the event of a watch. `zxid` is that of the change; -1 if it is unknown. */
export function writeEvent(writer: RecordWriter, type: EventType, path: string, zxid = -1): void {
  writer.frame(() => {
    writer.int(eventXid);
    writer.long(zxid);
    writer.int(0);
    writer.int(type);
    // The state of the connection: connected.
    writer.int(3);
    writer.string(path);
  });
}

/** Writes a node's `Stat`. */
export function writeStat(writer: RecordWriter, node: TreeNode, childCount: number): void {
  writer.long(node.czxid);
  writer.long(node.mzxid);
  writer.long(node.ctimeMs);
  writer.long(node.mtimeMs);
  writer.int(node.version);
  // `cversion` counts every creation and every deletion of a child.
  writer.int(2 * node.childrenCreated - childCount);
  writer.int(node.aclVersion);
  // ZooKeeper shows no owner for containers and nodes with a time to live.
  writer.long("session" in node.lifetime ? node.lifetime.session : 0);
  writer.int(dataLengthOf(node.data));
  writer.int(childCount);
  writer.long(node.pzxid);
}

/** Writes the record of an operation that was executed; its type determines the fields. */
export function writeOperation(
  writer: RecordWriter,
  type: number,
  { result, node, childCount }: AppliedOperation,
): void {
  const isCreate2 =
    type === requestType.create2 || type === requestType.createContainer || type === requestType.createTtl;
  if (type === requestType.create || isCreate2) writer.string(result.path ?? "");
  const hasStat = isCreate2 || type === requestType.setData || type === requestType.setAcl;
  if (hasStat && node !== null) writeStat(writer, node, childCount);
}

/** Writes the results of a multi. If one operation has failed, none has taken effect. */
export function writeMulti(
  writer: RecordWriter,
  operations: readonly { readonly type: number; readonly applied: AppliedOperation }[],
): void {
  const hasFailed = operations.some(({ applied }) => applied.result.error !== undefined);
  for (const { type, applied } of operations) {
    const error = applied.result.error ?? 0;
    writeMultiHeader(writer, hasFailed ? -1 : resultTypeOf(type), false, error);
    if (hasFailed) writer.int(error);
    else writeOperation(writer, resultTypeOf(type), applied);
  }
  writeMultiHeader(writer, -1, true, -1);
}

/** Writes a list of permissions. */
export function writeAcl(writer: RecordWriter, acl: Acl): void {
  writer.list(acl, acl.length, ([permissions, scheme, id]) => {
    writer.int(permissions);
    writer.string(scheme);
    writer.string(id);
  });
}

/** Writes the header of one operation or result in a multi, or its end. */
export function writeMultiHeader(writer: RecordWriter, type: number, isEnd: boolean, error: number): void {
  writer.int(type);
  writer.bool(isEnd);
  writer.int(error);
}

/** The type of a result in a multi. There, all creations that return a stat have the same type. */
function resultTypeOf(type: number): number {
  return type === requestType.createContainer || type === requestType.createTtl ? requestType.create2 : type;
}

/** Answers the requests that need no entry in the log, from this board's own state. */

import {
  type Acl,
  childOf,
  type Identity,
  isPermitted,
  permission,
  type Tree,
  type TreeError,
  type TreeNode,
  treeError,
  visibleAcl,
} from "../../machine/tree/index.ts";
import type { Connection } from "./connection.ts";
import { RecordWriter } from "./records.ts";
import { type OldWatches, type ReadBody, type ReadOperation, requestType, type WatchKind } from "./request.ts";
import { eventType, writeAcl, writeEvent, writeMultiHeader, writeStat } from "./response.ts";
import { type Watches, type WatchType, watchTypes } from "./watches.ts";

/** The tree and the watches of a board, and the client that reads. */
export type ReadContext = {
  readonly tree: Tree;
  readonly watches: Watches<Connection>;
  readonly connection: Connection;
};

/** A function that writes the response's record after its header, or an error code. */
export type Answer = ((writer: RecordWriter) => void) | TreeError;

/** Reads the node and registers the watch in one step, so that no change between the two is missed. */
export function read(body: ReadBody, context: ReadContext): Answer {
  const { tree, watches, connection } = context;
  switch (body.kind) {
    case "exists":
      return exists(body, context);
    case "getData":
    case "getChildren":
    case "getChildren2":
      return readNode(body, context);
    case "multiRead":
      return multiRead(body.operations, context);
    case "getAcl":
      return getAcl(body.path, context);
    case "getAllChildrenNumber": {
      const node = permitted(body.path, permission.read, context);
      return typeof node === "number" ? node : (writer) => writer.int(descendantsOf(tree, body.path));
    }
    case "getEphemerals": {
      const prefix = body.path.trim() === "" ? "/" : body.path;
      const paths = [...tree.nodes.ephemeralsOf(connection.session)].filter((path) => path.startsWith(prefix));
      return (writer) => writer.list(paths, paths.length, (path) => writer.string(path));
    }
    case "addWatch":
      watches.add(body.isRecursive ? "recursive" : "persistent", body.path, connection);
      return (writer) => writer.int(0);
    case "checkWatches":
      return hasWatch(body.path, body.watch, context) ? nothing : treeError.noWatcher;
    case "removeWatches": {
      if (!hasWatch(body.path, body.watch, context)) return treeError.noWatcher;
      for (const type of typesOf(body.watch)) watches.delete(type, body.path, connection);
      return nothing;
    }
    case "setWatches":
      restoreWatches(body.watches, context);
      return nothing;
    case "whoAmI": {
      const identities = identitiesOf(context);
      return (writer) =>
        writer.list(identities, identities.length, ([scheme, id]) => {
          writer.string(scheme);
          writer.string(scheme === "digest" ? id.slice(0, id.indexOf(":")) : id);
        });
    }
  }
}

/** Whether a client may read a node with these permissions. */
export function isReadable(acl: Acl, tree: Tree, { session }: Connection): boolean {
  return isPermitted(acl, permission.read, tree.sessions.get(session)?.identities ?? []);
}

/** The maximum size of the response to a `multiRead`. Without a limit, one request could ask for gigabytes. */
const multiReadBytesMax = 4 * 1_024 * 1_024;

/** Reads several nodes from the same state. Each read succeeds or fails on its own. */
function multiRead(operations: readonly ReadOperation[], context: ReadContext): Answer {
  const results = new RecordWriter();
  for (const { kind, path } of operations) {
    const answer = readNode({ kind, path, watch: false }, context);
    if (typeof answer === "number") {
      writeMultiHeader(results, -1, false, answer);
      results.int(answer);
    } else {
      writeMultiHeader(results, requestType[kind], false, 0);
      answer(results);
    }
    if (results.length > multiReadBytesMax) return treeError.marshalling;
  }
  writeMultiHeader(results, -1, true, -1);
  return (writer) => writer.append(results.take());
}

/**
 * Restores the watches of a client's previous connection. If a watch missed an event since `zxid`, sends that event
 * instead. A node that was created and deleted in the meantime causes no event.
 */
function restoreWatches(old: OldWatches, { tree, watches, connection }: ReadContext): void {
  const { zxid } = old;
  const missed = (type: keyof typeof eventType, path: string): void => {
    const node = tree.nodes.get(path);
    if (node === undefined || isReadable(node.acl, tree, connection))
      writeEvent(connection.output, eventType[type], path);
  };
  for (const path of old.data) {
    const node = tree.nodes.get(path);
    if (node === undefined) missed("deleted", path);
    else if (node.mzxid > zxid) missed("dataChanged", path);
    else watches.add("data", path, connection);
  }
  for (const path of old.exists) {
    if (tree.nodes.get(path) !== undefined) missed("created", path);
    else watches.add("data", path, connection);
  }
  for (const path of old.child) {
    const node = tree.nodes.get(path);
    if (node === undefined) missed("deleted", path);
    else if (node.pzxid > zxid) missed("childrenChanged", path);
    else watches.add("child", path, connection);
  }
  for (const path of old.persistent) watches.add("persistent", path, connection);
  for (const path of old.recursive) watches.add("recursive", path, connection);
}

const nothing = (): void => undefined;

function typesOf(kind: WatchKind): readonly WatchType[] {
  return kind === "any" ? watchTypes : [kind];
}

function exists({ path, watch }: { readonly path: string; readonly watch: boolean }, context: ReadContext): Answer {
  const { tree, watches, connection } = context;
  if (path.includes("\0")) return treeError.badArguments;
  // The watch waits for the node's creation if there is none.
  if (watch) watches.add("data", path, connection);
  const node = tree.nodes.get(path);
  return node === undefined ? treeError.noNode : (writer) => stat(writer, path, node, context);
}

function readNode(
  body: Extract<ReadBody, { readonly kind: "getData" | "getChildren" | "getChildren2" }>,
  context: ReadContext,
): Answer {
  const { kind, path, watch } = body;
  const node = permitted(path, permission.read, context);
  if (typeof node === "number") return node;
  const { tree, watches, connection } = context;
  if (watch) watches.add(kind === "getData" ? "data" : "child", path, connection);
  return (writer) => {
    const names = tree.nodes.childrenOf(path);
    if (kind === "getData") writer.data(node.data);
    else writer.list(names, names.size, (name) => writer.string(name));
    if (kind !== "getChildren") stat(writer, path, node, context);
  };
}

function getAcl(path: string, context: ReadContext): Answer {
  // Either permission is enough; without the second, the digests of passwords are hidden.
  const node = permitted(path, permission.read | permission.admin, context);
  if (typeof node === "number") return node;
  return (writer) => {
    writeAcl(writer, visibleAcl(node.acl, identitiesOf(context)));
    stat(writer, path, node, context);
  };
}

function permitted(path: string, wanted: number, context: ReadContext): TreeNode | TreeError {
  const node = context.tree.nodes.get(path);
  if (node === undefined) return treeError.noNode;
  return isPermitted(node.acl, wanted, identitiesOf(context)) ? node : treeError.noPermission;
}

function identitiesOf({ tree, connection }: ReadContext): readonly Identity[] {
  return tree.sessions.get(connection.session)?.identities ?? [];
}

function stat(writer: RecordWriter, path: string, node: TreeNode, { tree }: ReadContext): void {
  writeStat(writer, node, tree.nodes.childrenOf(path).size);
}

function descendantsOf(tree: Tree, path: string): number {
  let count = 0;
  const waiting = [path];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    for (const name of tree.nodes.childrenOf(next)) {
      waiting.push(childOf(next, name));
      count += 1;
    }
  }
  return count;
}

function hasWatch(path: string, kind: WatchKind, { watches, connection }: ReadContext): boolean {
  return typesOf(kind).some((type) => watches.has(type, path, connection));
}

/** The operations on nodes. They run the same checks as ZooKeeper, in the same order. */

import { isPermitted, storedAcl } from "./acl.ts";
import type { Operation, OperationResult } from "./command.ts";
import { type TreeError, treeError } from "./errors.ts";
import { type Acl, dataLengthOf, type Identity, type Lifetime, openAcl, permission, type TreeNode } from "./node.ts";
import type { Nodes } from "./nodes.ts";
import { isPath, parentOf, permanentPaths } from "./paths.ts";
import { Quotas } from "./quotas.ts";
import type { TreeRules } from "./rules.ts";

/** A change of a node that watches may wait for. */
export type NodeChange = {
  readonly kind: "created" | "deleted" | "changed";
  readonly path: string;
  /** The permissions of the node at the time of the change. Only its readers may learn of the change. */
  readonly acl: Acl;
  /** The same for the parent; `null` if its children have not changed. */
  readonly parentAcl: Acl | null;
};

/** The change that an operation is part of, and the client for which it is executed. */
export type OperationContext = {
  readonly zxid: number;
  readonly timeMs: number;
  /** 0: none. */
  readonly session: number;
  readonly identities: readonly Identity[];
  /** The changes that were made. Each operation adds its own. */
  readonly changes: NodeChange[];
};

/** The result of an operation, plus the created or changed node for observers on the same board. */
export type AppliedOperation = {
  readonly result: OperationResult;
  readonly node: TreeNode | null;
  /** The number of children that `node` had. */
  readonly childCount: number;
  /** The path whose quota this operation has exceeded, for a warning. */
  readonly exceeded: string | null;
};

/** Executes operations on the nodes. */
export class Operations {
  readonly #nodes: Nodes;
  readonly #rules: TreeRules;
  readonly #quotas: Quotas;
  /** Recent ACLs, keyed by their JSON, so that nodes can share them. Emptied when its keys exceed `sharedBytesMax`. */
  readonly #acls = new Map<string, Acl>();
  #sharedBytes = 0;

  constructor(nodes: Nodes, rules: TreeRules) {
    this.#nodes = nodes;
    this.#rules = rules;
    this.#quotas = new Quotas(nodes);
  }

  /** Executes an operation, or refuses it without a change. */
  execute(operation: Operation, context: OperationContext): AppliedOperation {
    switch (operation.op) {
      case "create":
        return this.#create(operation, context);
      case "delete":
        return this.#delete(operation, context);
      case "setData":
        return this.#setData(operation, context);
      case "setAcl":
        return this.#setAcl(operation, context);
      case "check":
        return operation.full === true ? refused(treeError.quotaExceeded) : this.#check(operation, context);
    }
  }

  /** Deletes a node without any check, if it exists. */
  remove(path: string, { zxid, changes }: Pick<OperationContext, "zxid" | "changes">): void {
    const node = this.#nodes.get(path);
    if (node === undefined) return;
    this.#nodes.put(path, null);
    this.#quotas.changed(path, -1, -dataLengthOf(node.data));
    const parentPath = parentOf(path);
    const parent = this.#nodes.get(parentPath);
    if (parent !== undefined) this.#nodes.put(parentPath, { ...parent, pzxid: zxid });
    changes.push({ kind: "deleted", path, acl: node.acl, parentAcl: parent?.acl ?? null });
  }

  /** Returns the shared copy of a list of permissions. */
  shared(acl: Acl): Acl {
    if (acl === openAcl) return acl;
    const text = JSON.stringify(acl);
    const known = text === openAclText ? openAcl : this.#acls.get(text);
    if (known !== undefined) return known;
    this.#sharedBytes += text.length;
    if (this.#sharedBytes > sharedBytesMax) {
      this.#acls.clear();
      this.#sharedBytes = text.length;
    }
    this.#acls.set(text, acl);
    return acl;
  }

  #create(operation: Extract<Operation, { op: "create" }>, context: OperationContext): AppliedOperation {
    const { data, sequential = false } = operation;
    const { zxid, timeMs, identities, changes } = context;
    const lifetime = lifetimeOf(operation, context);
    if (lifetime === null || !operation.path.startsWith("/")) return refused(treeError.badArguments);
    const acl = operation.acl === undefined ? openAcl : storedAcl(operation.acl, identities);
    if (acl === null) return refused(treeError.invalidAcl);
    const parentPath = parentOf(operation.path);
    const parent = this.#nodes.get(parentPath);
    if (parent === undefined) return refused(treeError.noNode);
    if (!isPermitted(parent.acl, permission.create, identities)) return refused(treeError.noPermission);
    const path = sequential ? operation.path + this.#numberUnder(parentPath, parent) : operation.path;
    if (!isPath(path)) return refused(treeError.badArguments);
    if (this.#nodes.get(path) !== undefined) return refused(treeError.nodeExists);
    if (isEphemeral(parent)) return refused(treeError.noChildrenForEphemerals);
    const node: TreeNode = {
      data,
      acl: this.shared(acl),
      lifetime,
      czxid: zxid,
      mzxid: zxid,
      pzxid: zxid,
      ctimeMs: timeMs,
      mtimeMs: timeMs,
      version: 0,
      aclVersion: 0,
      childrenCreated: 0,
      lockDelayMs: 0,
    };
    this.#nodes.put(parentPath, { ...parent, pzxid: zxid, childrenCreated: parent.childrenCreated + 1 });
    this.#nodes.put(path, node);
    changes.push({ kind: "created", path, acl: node.acl, parentAcl: parent.acl });
    const exceeded = this.#quotas.changed(path, 1, dataLengthOf(data));
    return { result: { path }, node, childCount: 0, exceeded };
  }

  #numberUnder(parentPath: string, parent: TreeNode): string {
    const number = this.#rules.nextNumber(parent, this.#nodes.childrenOf(parentPath).size);
    return String(number).padStart(10, "0");
  }

  #delete({ path, version }: Extract<Operation, { op: "delete" }>, context: OperationContext): AppliedOperation {
    if (!isPath(path) || permanentPaths.includes(path)) return refused(treeError.badArguments);
    const node = this.#nodes.get(path);
    const parent = this.#nodes.get(parentOf(path));
    if (node === undefined || parent === undefined) return refused(treeError.noNode);
    if (!isPermitted(parent.acl, permission.delete, context.identities)) return refused(treeError.noPermission);
    if (!matches(version, node.version)) return refused(treeError.badVersion);
    if (this.#nodes.childrenOf(path).size > 0) return refused(treeError.notEmpty);
    this.remove(path, context);
    return emptyResult;
  }

  #setData(operation: Extract<Operation, { op: "setData" }>, context: OperationContext): AppliedOperation {
    const { path, data, version } = operation;
    const node = this.#permitted(path, permission.write, context);
    if (typeof node === "number") return refused(node);
    if (!matches(version, node.version)) return refused(treeError.badVersion);
    const { zxid: mzxid, timeMs: mtimeMs, changes } = context;
    const changed = { ...node, data, version: node.version + 1, mzxid, mtimeMs };
    this.#nodes.put(path, changed);
    changes.push({ kind: "changed", path, acl: node.acl, parentAcl: null });
    const exceeded = this.#quotas.changed(path, 0, dataLengthOf(data) - dataLengthOf(node.data));
    return this.#applied(path, changed, exceeded);
  }

  #setAcl(operation: Extract<Operation, { op: "setAcl" }>, context: OperationContext): AppliedOperation {
    const { path, version } = operation;
    if (!isPath(path)) return refused(treeError.badArguments);
    const acl = storedAcl(operation.acl, context.identities);
    if (acl === null) return refused(treeError.invalidAcl);
    const node = this.#permitted(path, permission.admin, context);
    if (typeof node === "number") return refused(node);
    if (!matches(version, node.aclVersion)) return refused(treeError.badVersion);
    const changed = { ...node, acl: this.shared(acl), aclVersion: node.aclVersion + 1 };
    this.#nodes.put(path, changed);
    return this.#applied(path, changed);
  }

  #check({ path, version }: Extract<Operation, { op: "check" }>, context: OperationContext): AppliedOperation {
    const node = this.#permitted(path, permission.read, context);
    if (typeof node === "number") return refused(node);
    return matches(version, node.version) ? emptyResult : refused(treeError.badVersion);
  }

  /** The node, if the client has this permission; otherwise the error. */
  #permitted(path: string, wanted: number, { identities }: OperationContext): TreeNode | TreeError {
    if (!isPath(path)) return treeError.badArguments;
    const node = this.#nodes.get(path);
    if (node === undefined) return treeError.noNode;
    return isPermitted(node.acl, wanted, identities) ? node : treeError.noPermission;
  }

  #applied(path: string, node: TreeNode, exceeded: string | null = null): AppliedOperation {
    return { result: done, node, childCount: this.#nodes.childrenOf(path).size, exceeded };
  }
}

const openAclText = JSON.stringify(openAcl);

/** Without a limit, the ACLs of deleted nodes would take memory that no quota counts. */
const sharedBytesMax = 64 * 1_024;

/** The result of a refused operation. */
export function refused(error: TreeError): AppliedOperation {
  return { result: { error }, node: null, childCount: 0, exceeded: null };
}

/** The result of an operation that returns nothing. */
export const done: OperationResult = {};

/** An operation that returns nothing and leaves no node. */
export const emptyResult: AppliedOperation = { result: done, node: null, childCount: 0, exceeded: null };

function matches(wanted: number, version: number): boolean {
  return wanted === -1 || wanted === version;
}

function isEphemeral({ lifetime: { kind } }: TreeNode): boolean {
  return kind === "ephemeral" || kind === "delayed";
}

const persistent: Lifetime = { kind: "persistent" };
const container: Lifetime = { kind: "container" };

/** The lifetime of a new node; `null` if the operation is invalid. */
function lifetimeOf(
  { kind, ttlMs = 0 }: Extract<Operation, { op: "create" }>,
  { session }: OperationContext,
): Lifetime | null {
  if (kind === "ephemeral") return session === 0 ? null : { kind, session };
  if (kind === "ttl") return ttlMs > 0 && ttlMs <= ttlMsMax ? { kind, ttlMs } : null;
  return kind === "container" ? container : persistent;
}

/** The longest time to live that a stat can express. */
const ttlMsMax = 0xff_ffff_ffff;

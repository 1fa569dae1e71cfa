/**
 * The machine `tree`: nodes with data, sessions, and nodes that end with a session, as in ZooKeeper.
 *
 * The state changes only by log entries. The changes of the last entry are kept for watches on the same board, but are
 * not part of the replicated state.
 */

import { needsPassword } from "../../error-marks.ts";
import { isObject, type Json } from "../../json.ts";
import type { ApplyContext, Footprint, Machine, MachineResult, Upkeep } from "../machine.ts";
import { isPermitted } from "./acl.ts";
import { checkTreeCommand, isTreeUpkeep, type Step, type StepResult, type TreeCommand } from "./command.ts";
import { Endings, measuredFormat } from "./endings.ts";
import { type TreeError, treeError } from "./errors.ts";
import { TreeFootprint } from "./footprint.ts";
import { ChangeHistory, type SessionEnd } from "./history.ts";
import {
  type Acl,
  dataLengthOf,
  type Identity,
  noIdentities,
  openAcl,
  permission,
  type TreeNode,
  zxidOf,
} from "./node.ts";
import { Nodes } from "./nodes.ts";
import {
  type AppliedOperation,
  done,
  emptyResult,
  type NodeChange,
  type OperationContext,
  Operations,
  refused,
} from "./operations.ts";
import { isPath, parentOf, permanentPaths } from "./paths.ts";
import { previewLength, readTreeQuery } from "./query.ts";
import { type TreeRules, treeRules } from "./rules.ts";
import { type TreeSession, TreeSessions } from "./sessions.ts";
import { itemsOf, readItem, withMore } from "./snapshot.ts";

/** What a step has done, for observers on the same board. */
export type AppliedStep = {
  readonly zxid: number;
  /** The session of the step; 0: none. */
  readonly session: number;
  readonly result: StepResult;
  /** The operations: none, one, or those of a multi. */
  readonly operations: readonly AppliedOperation[];
  readonly changes: readonly NodeChange[];
  /** The session that this step opened, moved to another owner, or ended. */
  readonly sessionChange: { readonly kind: "opened" | "moved" | "ended"; readonly session: number } | null;
};

/** The steps of one entry. */
export type AppliedSteps = { readonly index: number; readonly steps: readonly AppliedStep[] };

/** The tree of one board. */
export class Tree implements Machine {
  readonly name = "tree";
  readonly upkeep: Upkeep;
  readonly #nodes = new Nodes();
  readonly #sessions = new TreeSessions();
  readonly footprint: Footprint = new TreeFootprint(this.#nodes, this.#sessions);
  readonly #operations: Operations;
  readonly #rules: TreeRules;
  readonly #history = new ChangeHistory();
  readonly #endings: Endings;
  #lastZxid = 0;
  #latest: AppliedSteps = { index: 0, steps: [] };
  /** The path of the last node that was restored. */
  #restoredLast = "/";

  constructor(rules: TreeRules = treeRules) {
    this.#rules = rules;
    this.#operations = new Operations(this.#nodes, rules);
    this.#endings = new Endings(this.#nodes, rules);
    this.upkeep = this.#createUpkeep();
    for (const path of permanentPaths) this.#nodes.put(path, permanentNode);
    this.#nodes.put("/zookeeper/config", { ...permanentNode, acl: readOnlyAcl });
  }

  /** The steps of the last entry that was applied here; none after a snapshot was restored. */
  get latest(): AppliedSteps {
    return this.#latest;
  }

  /** The zxid of the last change. */
  get lastZxid(): number {
    return this.#lastZxid;
  }

  /** The nodes, for reading only. */
  get nodes(): Pick<Nodes, "get" | "childrenOf" | "ephemeralsOf" | "size" | "ephemeralCount" | "contentBytes"> {
    return this.#nodes;
  }

  /** The sessions, for reading only. */
  get sessions(): ReadonlyMap<number, TreeSession> {
    return this.#sessions;
  }

  formatOf(command: Json): number {
    return isObject(command) && "unchangedSince" in command ? measuredFormat : 1;
  }

  apply(command: Json, { index, timeMs, client }: ApplyContext): MachineResult {
    const problem = checkTreeCommand(command);
    if (problem !== null) return { ok: false, error: problem };
    const { steps } = command as TreeCommand;
    const applied = steps.map((step, position) => this.#step(step, { zxid: zxidOf(index, position), timeMs, client }));
    this.#finish(index, applied, "closed");
    return { ok: true, value: { zxid: zxidOf(index, 0), results: applied.map(({ result }) => result) } };
  }

  query(question: Json, client = ""): MachineResult {
    const query = readTreeQuery(question);
    if (typeof query === "string") return { ok: false, error: query };
    switch (query.op) {
      case "get":
        return this.#get(query.path, query.preview);
      case "list":
        return this.#list(query.path);
      case "last":
        return { ok: true, value: this.#lastZxid };
      case "changes":
        return { ok: true, value: this.#history.since(query.after, query.path, this.#lastZxid, query.sessions) };
      case "isHolder":
        return { ok: true, value: this.#nodes.get(query.path)?.czxid === query.czxid };
      case "active":
        return { ok: true, value: query.sessions.filter((session) => this.#sessions.get(session)?.owner !== client) };
    }
  }

  check(command: Json): string | null {
    return checkTreeCommand(command);
  }

  snapshot(): Iterable<Json> {
    return itemsOf(this.#lastZxid, [...this.#sessions.values()], this.#nodes.view(), this.#rules);
  }

  restore(item: Json): void {
    const read = readItem(item);
    switch (read.kind) {
      case "last":
        this.#lastZxid = read.zxid;
        this.#history.startAfter(read.zxid);
        return;
      case "session":
        this.#sessions.set(read.session.id, read.session);
        return;
      case "node":
        this.#nodes.put(read.path, { ...read.node, acl: this.#operations.shared(read.node.acl) });
        this.#restoredLast = read.path;
        return;
      case "more": {
        const node = this.#nodes.get(this.#restoredLast);
        if (node !== undefined) this.#nodes.put(this.#restoredLast, { ...node, data: withMore(node.data, read.data) });
        return;
      }
    }
  }

  #finish(index: number, steps: readonly AppliedStep[], end: SessionEnd): void {
    this.#latest = { index, steps };
    for (const { zxid, changes, sessionChange } of steps) {
      if (sessionChange?.kind === "ended") this.#history.addSessionEnd(zxid, sessionChange.session, end);
      this.#history.add(zxid, changes);
    }
    this.#lastZxid = steps.at(-1)?.zxid ?? this.#lastZxid;
  }

  #step(step: Step, context: StepContext): AppliedStep {
    if (step.op === "open") return this.#open(step, context);
    if (step.op === "move") return this.#move(step, context);
    const { session: id = 0 } = step;
    const session = this.#sessions.get(id);
    if (id !== 0 && session === undefined) return failed(context, id, treeError.sessionExpired);
    if (session !== undefined && !this.#rules.mayUse(session, context.client)) {
      return failed(context, id, treeError.sessionMoved);
    }
    const identities = session?.identities ?? noIdentities;
    const changes: NodeChange[] = [];
    const { zxid, timeMs } = context;
    const operationContext: OperationContext = { zxid, timeMs, session: id, identities, changes };
    switch (step.op) {
      case "close":
        return this.#close(id, zxid);
      case "identify":
        if (session !== undefined) {
          this.#sessions.set(id, { ...session, identities: withIdentity(identities, step.identity) });
        }
        return { ...nothing, zxid, session: id };
      case "multi":
        return this.#multi(step, operationContext);
      case "setLockDelay": {
        const operation = this.#setLockDelay(step, operationContext);
        return { ...nothing, zxid, session: id, result: operation.result, operations: [operation] };
      }
      default: {
        const operation = this.#operations.execute(step, operationContext);
        return { zxid, session: id, result: operation.result, operations: [operation], changes, sessionChange: null };
      }
    }
  }

  #open(step: Extract<Step, { op: "open" }>, { zxid: session, client: owner }: StepContext): AppliedStep {
    const { timeoutMs, password, identities } = step;
    this.#sessions.set(session, { id: session, owner, password, timeoutMs, identities });
    const sessionChange = { kind: "opened", session } as const;
    return { ...nothing, zxid: session, session, result: { session }, sessionChange };
  }

  #move(step: Extract<Step, { op: "move" }>, context: StepContext): AppliedStep {
    const { session: id, timeoutMs, password, identities } = step;
    const session = this.#sessions.get(id);
    if (session?.password !== password) return failed(context, id, treeError.sessionExpired);
    this.#sessions.set(id, { id, owner: context.client, password, timeoutMs, identities });
    const sessionChange = { kind: "moved", session: id } as const;
    return { ...nothing, zxid: context.zxid, session: id, result: { session: id }, sessionChange };
  }

  /** Ends a session and deletes its ephemeral nodes. */
  #close(session: number, zxid: number): AppliedStep {
    const changes: NodeChange[] = [];
    this.#sessions.delete(session);
    for (const path of this.#rules.endingWith([...this.#nodes.ephemeralsOf(session)].sort())) {
      this.#operations.remove(path, { zxid, changes });
    }
    return { ...nothing, zxid, session, changes, sessionChange: { kind: "ended", session } };
  }

  #multi({ operations }: Extract<Step, { op: "multi" }>, context: OperationContext): AppliedStep {
    const { zxid, session, changes } = context;
    let applied: AppliedOperation[] = [];
    let failedAt = -1;
    this.#nodes.atomically(() => {
      for (const operation of operations) {
        const next = this.#operations.execute(operation, context);
        applied.push(next);
        if (next.result.error === undefined) continue;
        failedAt = applied.length - 1;
        return !this.#rules.undoesFailedMulti();
      }
      return true;
    });
    if (failedAt !== -1) applied = operations.map((_, at) => refusedTogether(at, failedAt, applied));
    const result = { operations: applied.map((each) => each.result) };
    return { zxid, session, result, operations: applied, changes: failedAt === -1 ? changes : [], sessionChange: null };
  }

  #setLockDelay(step: Extract<Step, { op: "setLockDelay" }>, { identities }: OperationContext): AppliedOperation {
    const { path, delayMs: lockDelayMs } = step;
    const node = this.#nodes.get(path);
    if (node === undefined) return refused(isPath(path) ? treeError.noNode : treeError.badArguments);
    if (!isPermitted(node.acl, permission.admin, identities)) return refused(treeError.noPermission);
    this.#nodes.put(path, { ...node, lockDelayMs });
    return emptyResult;
  }

  #list(path: string): MachineResult {
    const node = this.#nodes.get(path);
    if (node === undefined) return { ok: true, value: null };
    const names = this.#nodes.childrenOf(path);
    // The number of children is no secret, and the contenders for a lock wait for each other's nodes with this query.
    if (names.size > 0 && !isPermitted(node.acl, permission.read, noIdentities)) return unreadable(path);
    return { ok: true, value: [...names].sort() };
  }

  #get(path: string, isPreview: boolean): MachineResult {
    const node = this.#nodes.get(path);
    if (node === undefined) return { ok: true, value: null };
    if (!isPermitted(node.acl, permission.read, noIdentities)) return unreadable(path);
    const { data, version, czxid, mzxid, ctimeMs, mtimeMs, lifetime } = node;
    const session = "session" in lifetime ? lifetime.session : null;
    const children = this.#nodes.childrenOf(path).size;
    const value = { data, version, czxid, mzxid, ctimeMs, mtimeMs, session, children, bytes: dataLengthOf(data) };
    if (!isPreview) return { ok: true, value };
    const owner = this.#sessions.get(session ?? 0)?.owner ?? null;
    return {
      ok: true,
      value: { ...value, data: typeof data === "string" ? data.slice(0, previewLength) : null, owner },
    };
  }

  #createUpkeep(): Upkeep {
    const sessions = this.#sessions;
    const nodes = this.#nodes;
    return {
      isNeeded: () => sessions.size > 0 || nodes.ending.size > 0,

      *timeouts() {
        for (const { id, timeoutMs } of sessions.values()) yield [id, timeoutMs];
      },

      activeIn(question, client) {
        const query = readTreeQuery(question);
        if (typeof query === "string" || query.op !== "active") return null;
        return query.sessions.filter((session) => sessions.get(session)?.owner === client);
      },

      commandFor: (expire, timeMs, leader) => {
        const removals = this.#endings.find(timeMs, leader, this.#lastZxid);
        return expire.length === 0 && removals.remove.length === 0 ? null : { expire, ...removals };
      },

      apply: (command, context) => this.#maintain(command, context),
    };
  }

  #maintain(command: Json, { index, timeMs }: ApplyContext): void {
    if (!isTreeUpkeep(command)) return;
    const steps: AppliedStep[] = [];
    for (const session of command.expire) {
      const known = this.#sessions.get(session);
      if (known === undefined || !this.#rules.endsWhenNamed(known)) continue;
      const zxid = zxidOf(index, steps.length);
      this.#delayRemovals(session, timeMs);
      steps.push(this.#close(session, zxid));
    }
    for (const path of command.remove) {
      if (!this.#endings.confirms(path, command, timeMs)) continue;
      const zxid = zxidOf(index, steps.length);
      const changes: NodeChange[] = [];
      this.#operations.remove(path, { zxid, changes });
      steps.push({ ...nothing, zxid, session: 0, changes });
    }
    this.#finish(index, steps, "expired");
  }

  /** Postpones the deletion of an expired session's nodes by their parent's lock-delay, if it has one. */
  #delayRemovals(session: number, timeMs: number): void {
    for (const path of [...this.#nodes.ephemeralsOf(session)]) {
      const node = this.#nodes.get(path);
      const delayMs = this.#nodes.get(parentOf(path))?.lockDelayMs ?? 0;
      if (node === undefined || delayMs === 0) continue;
      this.#nodes.put(path, { ...node, lifetime: { kind: "delayed", session, untilMs: timeMs + delayMs } });
    }
  }
}

type StepContext = { readonly zxid: number; readonly timeMs: number; readonly client: string };

const nothing = { result: done, operations: [], changes: [], sessionChange: null } as const;

/** The nodes that always exist are older than every entry of the log. */
const permanentNode: TreeNode = {
  data: "",
  acl: openAcl,
  lifetime: { kind: "persistent" },
  czxid: 0,
  mzxid: 0,
  pzxid: 0,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 0,
  aclVersion: 0,
  childrenCreated: 0,
  lockDelayMs: 0,
};

/** `/zookeeper/config` is read-only, since cluster membership cannot be changed through the tree. */
const readOnlyAcl: Acl = [[permission.read, "world", "anyone"]];

function unreadable(path: string): MachineResult {
  return { ok: false, error: `${path} ${needsPassword}, which this client has not given.` };
}

function failed({ zxid }: StepContext, session: number, error: TreeError): AppliedStep {
  return { ...nothing, zxid, session, result: { error } };
}

/** The result of each operation of a failed multi: those before the failed one report no error of their own. */
function refusedTogether(at: number, failedAt: number, applied: readonly AppliedOperation[]): AppliedOperation {
  if (at === failedAt) return applied[at] ?? refused(treeError.systemError);
  return at < failedAt ? emptyResult : refused(treeError.inconsistent);
}

function withIdentity(identities: readonly Identity[], [scheme, id]: Identity): readonly Identity[] {
  const isKnown = identities.some(([kind, name]) => kind === scheme && name === id);
  return isKnown ? identities : [...identities, [scheme, id]];
}

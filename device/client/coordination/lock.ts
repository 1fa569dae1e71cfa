/**
 * The lock recipe, as in ZooKeeper's documentation and kazoo: each contender creates an ephemeral node with the next
 * number, and the lowest one has the lock. Each waits only for the node before its own, so one contender wakes up when
 * the lock is free. kazoo recognizes contenders by `__lock__` in their names.
 */

import { type Json, listOr, objectOr } from "../../json.ts";
import type { Fence } from "../key-value-call.ts";
import { briefly, type Recipe } from "./recipe.ts";
import type { Session } from "./session.ts";
import {
  errorOf,
  isUnreadable,
  parentSteps,
  stepResultsOf,
  treeCommand,
  treeError,
  treeErrorText,
  treeQuery,
} from "./tree-call.ts";

/** A contender for a lock. */
export type Contender = {
  readonly session: Session;
  /** The node under which the contenders create theirs. */
  readonly folder: string;
  /** The beginning of this contender's node, which no other one uses: a request without an answer can be recognized. */
  readonly prefix: string;
  /** The data of its node: who it is, for people and for kazoo's `contenders`. */
  readonly data: Json;
  /** Called when the contender begins to wait for the end of a node, the one before its own, and when it no longer waits. */
  readonly onWait?: (isWaiting: boolean, path: string) => void;
};

/** Waits until the contender has the lock. Returns why it cannot get it as a string. */
export function* acquireLock(contender: Contender): Recipe<Fence | string> {
  const { session, folder, prefix } = contender;
  while (session.state !== "expired") {
    const listed = yield treeQuery({ op: "list", path: folder });
    if (isUnreadable(listed)) return treeErrorText(treeError.noPermission);
    const queue = contendersIn(listed.type === "ok" ? listed.result : []);
    const place = queue.findIndex((name) => name.startsWith(prefix));
    const [own, previous] = [queue[place], queue[place - 1]];
    if (listed.type !== "ok") {
      yield briefly;
    } else if (own === undefined) {
      const error = yield* enqueue(contender);
      if (error === treeError.sessionExpired) session.end();
      else if (error !== 0) return treeErrorText(error);
    } else if (previous !== undefined) {
      const path = `${folder}/${previous}`;
      contender.onWait?.(true, path);
      yield* untilDeleted(path, session);
      contender.onWait?.(false, path);
    } else {
      const node = yield treeQuery({ op: "get", path: `${folder}/${own}` });
      const { session: owner, czxid } = objectOr(node.type === "ok" ? node.result : null);
      const isHeld = owner === session.id && session.state === "safe";
      if (isHeld && typeof czxid === "number") return { path: `${folder}/${own}`, czxid };
      yield briefly;
    }
  }
  return "The session has ended.";
}

/** Waits until the contender no longer has the lock, because its session has expired or the node was deleted. */
export function* untilLost({ session }: Contender, { path, czxid }: Fence): Recipe<void> {
  while (session.state !== "expired") {
    const held = yield treeQuery({ op: "isHolder", path, czxid }, "lease");
    if (held.type === "ok" && held.result === false) return;
    yield { kind: "pause", durationUs: 500_000 };
  }
}

/** Gives up the lock, or the place in its queue. */
export function* releaseLock({ session, folder, prefix }: Contender): Recipe<void> {
  while (session.state !== "expired") {
    const listed = yield treeQuery({ op: "list", path: folder });
    // The contender cannot find its node, but that ends with the session.
    if (isUnreadable(listed)) session.end();
    // A node whose creation was not answered may have been created again.
    const own = contendersIn(listed.type === "ok" ? listed.result : []).filter((name) => name.startsWith(prefix));
    const steps = own.map((name) => ({ op: "delete", path: `${folder}/${name}`, version: -1, session: session.id }));
    if (listed.type === "ok" && steps.length === 0) return;
    if (steps.length > 0 && (yield treeCommand(steps)).type === "ok") return;
    yield briefly;
  }
}

/** Creates the contender's node. Returns the number of the error; 0 also if there was no answer. */
function* enqueue({ session, folder, prefix, data }: Contender): Recipe<number> {
  const path = `${folder}/${prefix}__lock__`;
  const node = { op: "create", path, data, kind: "ephemeral", sequential: true, session: session.id };
  const created = yield treeCommand([...parentSteps(path), node]);
  if (created.type !== "ok") {
    yield briefly;
    return 0;
  }
  const errors = stepResultsOf(created.result).map(errorOf);
  return errors.find((error) => error !== 0 && error !== treeError.nodeExists) ?? 0;
}

/** The names of contenders in the order of their numbers. Other recipes end their names with ten digits, too. */
function contendersIn(names: Json): readonly string[] {
  const contenders = listOr(names).filter((name) => typeof name === "string" && /\d{10}$/.test(name));
  return contenders.map(String).sort((one, other) => (numberIn(one) < numberIn(other) ? -1 : 1));
}

function numberIn(name: string): string {
  return name.slice(-10);
}

function* untilDeleted(path: string, session: Session): Recipe<void> {
  while (session.state !== "expired") {
    // The list of a node without children needs no permission, and is `null` if there is no such node.
    const listed = yield treeQuery({ op: "list", path }, "lease");
    if (listed.type === "ok" && listed.result === null) return;
    yield briefly;
  }
}

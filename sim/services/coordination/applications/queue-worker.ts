/**
 * A client that alternately adds an item to a queue and takes the first one. The cluster numbers the items.
 *
 * Each item must be taken once, and in order. So the number of items taken is a counter, and taking item 7 raises it
 * from 6 to 7. The history records that as an `add`. A second counter tracks the items added.
 */

import type { CallOutcome } from "../../../../device/client/client.ts";
import { briefly, type Recipe } from "../../../../device/client/coordination/recipe.ts";
import {
  errorOf,
  parentSteps,
  stepResultsOf,
  treeCommand,
  treeError,
  treeQuery,
} from "../../../../device/client/coordination/tree-call.ts";
import { listOr } from "../../../../device/json.ts";
import type { ApplicationContext } from "./context.ts";
import { applicationName, folderOf } from "./settings.ts";

/** Adds and takes items until the client stops. */
export function* workOnQueue(context: ApplicationContext): Recipe<void> {
  const { operations, workUs } = context;
  while (!context.isStopping()) {
    operations.begin({ op: "add", key: `${applicationName}.added`, value: 1 });
    operations.end(yield* addItem(context));
    yield { kind: "pause", durationUs: workUs };
    if (context.isStopping()) return;
    operations.begin({ op: "add", key: `${applicationName}.taken`, value: 1 });
    const taken = yield* takeItem(context);
    operations.end(taken);
    if (taken.type === "ok") context.succeeded();
    yield { kind: "pause", durationUs: workUs };
  }
}

function* addItem({ name: data, settings, resource }: ApplicationContext): Recipe<CallOutcome> {
  const path = `${folderOf(settings, resource)}/item-`;
  const added = yield treeCommand([...parentSteps(path), { op: "create", path, data, sequential: true }]);
  if (added.type !== "ok") return added;
  const { path: created } = stepResultsOf(added.result).at(-1) ?? {};
  if (typeof created !== "string") return { type: "fail", error: "The tree refused the item." };
  return { type: "ok", result: numberOf(created) };
}

/** Waits for an item, and takes the first one. */
function* takeItem(context: ApplicationContext): Recipe<CallOutcome> {
  const folder = folderOf(context.settings, context.resource);
  while (!context.isStopping()) {
    const listed = yield treeQuery({ op: "list", path: folder });
    const [first] = listed.type === "ok" ? listOr(listed.result).map(String).sort() : [];
    if (first === undefined) {
      yield briefly;
      continue;
    }
    const taken = yield treeCommand([{ op: "delete", path: `${folder}/${first}`, version: -1 }]);
    if (taken.type === "info") return taken;
    const error = taken.type === "ok" ? errorOf(stepResultsOf(taken.result).at(-1)) : treeError.noNode;
    if (error === 0) return { type: "ok", result: numberOf(first) };
    // Another client was faster.
  }
  return { type: "fail", error: "The client stopped." };
}

/** The number of an item, counted from 1. */
function numberOf(name: string): number {
  return Number(name.slice(-10)) + 1;
}

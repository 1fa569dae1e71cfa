/** Removes what an application leaves on boards that outlive its run. */

import type { Recipe } from "../../../../device/client/coordination/recipe.ts";
import { treeCommand, treeQuery } from "../../../../device/client/coordination/tree-call.ts";
import { keyValueCall } from "../../../../device/client/key-value-call.ts";
import { listOr } from "../../../../device/json.ts";
import type { ApplicationContext } from "./context.ts";
import { folderOf } from "./settings.ts";

/** Deletes the key, the items and their folder. Failures do not matter, as when another client was faster. */
export function* removeAll({ settings, resource }: ApplicationContext): Recipe<void> {
  const folder = folderOf(settings, resource);
  yield keyValueCall({ op: "delete", key: resource });
  const listed = yield treeQuery({ op: "list", path: folder });
  const items = listed.type === "ok" ? listOr(listed.result).map((name) => `${folder}/${String(name)}`) : [];
  for (const path of [...items, folder]) yield treeCommand([{ op: "delete", path, version: -1 }]);
}

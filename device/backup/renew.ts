/** Turns the state of a backup into the first state of a new cluster. */

import { isCount, type Json, type JsonObject, listOr, objectOr, parseJson, toAsciiJson } from "../json.ts";
import type { MachineHost } from "../machine/host.ts";
import { encodeCommand } from "../machine/log-command.ts";
import { zxidOf } from "../machine/tree/node.ts";
import { type Backup, type NewCluster, partsOf } from "./backup.ts";
import { eventLogRenewals } from "./event-log-state.ts";
import { type RestoreRules, restoreRules } from "./rules.ts";

/** For some machines, what becomes of an item of their snapshot; `null` drops it. */
type Renewals = Readonly<Record<string, (item: JsonObject) => Json>>;

/** Fills empty `machines` with the new state: it has no sessions, higher counters, and partitions on the new boards. */
export function renew(
  backup: Backup,
  next: NewCluster,
  machines: MachineHost,
  rules: RestoreRules = restoreRules,
): Backup {
  const leap = rules.leapOf(next.index - backup.origin.index);
  const ending: Ending = { sessions: [], paths: [] };
  const renewals: Renewals = {
    sessions: () => null,
    tree: (item) => renewTreeItem(item, leap, ending),
    ...eventLogRenewals(backup, next, leap),
  };
  const restore = machines.restore();
  const add = (line: Json, isLast = false): void => restore({ data: toAsciiJson(line), isLast });
  for (const { data } of partsOf(backup.machines)) {
    for (const line of data.split("\n").map(parseJson)) {
      const [name, item = null] = listOr(line);
      const renewal = renewals[String(name)];
      const renewed = renewal === undefined ? item : renewal(objectOr(item));
      if (name === undefined) add({ ...objectOr(line), index: 0 });
      else if (renewed !== null) add([name, renewed]);
    }
  }
  // Also for an unused tree: a board turns away a client that has seen a later zxid than the tree's last.
  add(["tree", { last: zxidOf(next.index, 0) }], true);
  // The paths are those that a lock-delay would keep, and with them the fences of their former holders.
  const command = { expire: ending.sessions, remove: ending.paths, unchangedSince: zxidOf(next.index, 0) };
  machines.apply(next.index, encodeCommand({ kind: "upkeep", machine: "tree", command, timeMs: 0 }));
  return { ...backup, machines };
}

/** The tree's sessions, and their nodes. */
type Ending = { readonly sessions: number[]; readonly paths: Json[] };

function renewTreeItem(item: JsonObject, leap: number, ending: Ending): Json {
  const { session, path, lifetime, childrenCreated = 0 } = item;
  if (isCount(session)) ending.sessions.push(session);
  if (path === undefined) return item;
  const { kind } = objectOr(lifetime);
  if (kind === "ephemeral" || kind === "delayed") ending.paths.push(path);
  // A container that seemed to have had children would be deleted.
  if (kind === "container" && childrenCreated === 0) return item;
  return { ...item, childrenCreated: Number(childrenCreated) + leap };
}

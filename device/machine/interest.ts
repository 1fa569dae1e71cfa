/** What the leader infers from a request before it is applied: which boards wait for it, and which sessions are active. */

import { isCount, type Json, type JsonObject, listOr, objectOr } from "../json.ts";

type Command = { readonly machine: string; readonly command: Json };

/** The machines that a board follows promptly only on request. */
const watchable = ["tree", "cache"];

/** Whether gateways act on a command without a watch: the event log's metadata, sessions, and the cache's election. */
export function concernsAllGateways(command: Command): boolean {
  if (command.machine === "topics" || command.machine === "groups") return true;
  return stepsOf(command).some(
    ({ op, path }) => op === "move" || op === "close" || (typeof path === "string" && path.startsWith("/zookeeper/")),
  );
}

/** The machines in a query's field `watches`; `null` without it. A report of activity without it stands for all. */
export function watchedBy(query: Json): readonly string[] | null {
  const { op, watches } = objectOr(query);
  if (watches === undefined) return op === "active" ? watchable : null;
  return watchable.filter((machine) => listOr(watches).includes(machine));
}

/** The sessions that write with a command. A `move` may have a wrong password, and must not prolong its session. */
export function sessionsIn(command: Command): readonly number[] {
  return stepsOf(command)
    .map(({ op, session }) => (op === "move" ? undefined : session))
    .filter(isCount);
}

function stepsOf({ machine, command }: Command): readonly JsonObject[] {
  return machine === "tree" ? listOr(objectOr(command)["steps"]).map(objectOr) : [];
}

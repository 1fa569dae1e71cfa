/** The locks at one moment: their holders, their queues, the clients that only believe to hold one, and the protected writes. */

import { isList } from "../../../../../device/json.ts";
import type {
  Claim,
  CoordinationEvent,
  CoordinationState,
  SessionNow,
} from "../../../../experiment/services/coordination/state.ts";
import type { Film } from "../../../film/film.ts";
import type { FilmOperation } from "../../../film/operation-list.ts";
import { byNumber } from "./tree-rows.ts";

/** `holds`: its node is the first in the queue. `believes`: its node is gone, and it has not noticed. */
export type Contender = {
  readonly client: string;
  readonly role: "holds" | "waits" | "believes";
  /** The client before it in the queue. */
  readonly behind: string | null;
  /** `null` if it does not believe that it has the lock, and for clients that report nothing, such as stock ones. */
  readonly claim: Claim | null;
  readonly session: SessionNow | null;
  /** Whether it still waits for the news that its turn has come. */
  readonly isWatching: boolean;
};

/** How our clients, kazoo and Curator name their nodes. */
export const contenderPath = /(?:__lock__|-lock-)\d{10}$/;

/** The contenders for each lock, in the order of its queue. */
export function locksOf(state: CoordinationState): readonly (readonly Contender[])[] {
  const { claims, sessions } = state;
  const queued = queuedNodes(state);
  const isGone = (path: string): boolean => !queued.has(path) && (state.lost !== null || state.deleted.has(path));
  const gone = [...claims].flatMap(([client, { path }]) => (isGone(path) ? [[path, client] as const] : []));
  const byFolder = Map.groupBy([...queued, ...gone], ([path]) => path.slice(0, path.lastIndexOf("/")));
  const latest = new Map([...sessions.values()].map((session) => [session.client, session]));
  return [...byFolder.values()].map((nodes) =>
    nodes.map(([path, client], place): Contender => {
      const role = queued.has(path) ? (place === 0 ? "holds" : "waits") : "believes";
      const claim = claims.get(client);
      return {
        client,
        role,
        behind: role === "waits" ? (nodes[place - 1]?.[1] ?? null) : null,
        claim: claim?.path === path ? claim : null,
        session: latest.get(client) ?? null,
        isWatching: state.watches.has(client),
      };
    }),
  );
}

/** The owners of the contenders' nodes, by path, in the order of the queues. Without a tree, only the latest claim is known. */
function queuedNodes({ nodes, claims, lost }: CoordinationState): ReadonlyMap<string, string> {
  if (lost !== null) {
    const latest = [...claims].sort(([, one], [, other]) => one.token - other.token).slice(-1);
    return new Map(latest.map(([client, { path }]) => [path, client]));
  }
  const paths = [...nodes.keys()].filter((path) => contenderPath.test(path)).sort(byNumber);
  return new Map(paths.map((path) => [path, nodes.get(path)?.owner ?? "a client"]));
}

/** A holder's write of the number that the lock protects. */
export type ProtectedWrite = {
  readonly client: string;
  readonly operation: FilmOperation;
  readonly value: number;
  readonly outcome: "open" | "accepted" | "refused" | "failed" | "unknown";
  /** The greater or equal number that the store had accepted before this one was sent; `null` if there was none. */
  readonly overwrites: number | null;
};

/** The longest session timeout: a lock without a holder can be silent for so long. */
const recentUs = 60_000_000;

/** The recent writes, oldest first. The history has each as a `cas` with the value `[expected, new]`. */
export function writesUntil(
  film: Film,
  events: readonly CoordinationEvent[],
  nowUs: number,
): readonly ProtectedWrite[] {
  let latest: { readonly value: number; readonly toUs: number } | null = null;
  return film.operations.between(nowUs - recentUs, nowUs).flatMap((operation) => {
    const { client, op, fromUs, toUs, outcome } = operation;
    const value = op === "cas" && isList(operation.value) ? operation.value[1] : null;
    if (typeof value !== "number") return [];
    const write = { client, operation, value, overwrites: null };
    if (toUs === null || toUs > nowUs) return { ...write, outcome: "open" };
    if (outcome === "failed")
      return { ...write, outcome: isRefused(events, client, fromUs, toUs) ? "refused" : outcome };
    if (outcome !== "ok") return { ...write, outcome };
    const overwrites = latest !== null && latest.toUs <= fromUs && latest.value >= value ? latest.value : null;
    latest = { value, toUs };
    return { ...write, outcome: "accepted", overwrites };
  });
}

/** On real benches, a client notes the refusal a moment after it has recorded the answer. */
const noteUs = 100_000;

function isRefused(events: readonly CoordinationEvent[], client: string, fromUs: number, toUs: number): boolean {
  return events.some((event) => {
    const isThen = event.atUs >= fromUs && event.atUs <= toUs + noteUs;
    return isThen && event.kind === "lock" && event.client === client && event.change.type === "refused";
  });
}

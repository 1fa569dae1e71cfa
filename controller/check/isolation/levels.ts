/** The consistency models of transactions, with the names that Elle gives them. */

/** Adya's isolation levels. Each forbids all that those before it forbid. */
const isolations = ["uncommitted", "committed", "snapshot", "serializable"] as const;

/** The order that transactions must also keep: none, that of each process, or real time. Each includes those before it. */
export const orders = ["none", "process", "realtime"] as const;

/** What a consistency model demands. */
export type Level = { readonly isolation: (typeof isolations)[number]; readonly order: (typeof orders)[number] };

const levels = {
  "read-uncommitted": { isolation: "uncommitted", order: "none" },
  "read-committed": { isolation: "committed", order: "none" },
  "snapshot-isolation": { isolation: "snapshot", order: "none" },
  // Differs from serializable only in reads by predicate, which these transactions do not have.
  "repeatable-read": { isolation: "serializable", order: "none" },
  serializable: { isolation: "serializable", order: "none" },
  "conflict-serializable": { isolation: "serializable", order: "none" },
  "strong-session-read-uncommitted": { isolation: "uncommitted", order: "process" },
  "strong-session-read-committed": { isolation: "committed", order: "process" },
  "strong-session-snapshot-isolation": { isolation: "snapshot", order: "process" },
  "strong-session-serializable": { isolation: "serializable", order: "process" },
  "strong-read-uncommitted": { isolation: "uncommitted", order: "realtime" },
  "strong-read-committed": { isolation: "committed", order: "realtime" },
  "strong-snapshot-isolation": { isolation: "snapshot", order: "realtime" },
  "strong-serializable": { isolation: "serializable", order: "realtime" },
  "strict-serializable": { isolation: "serializable", order: "realtime" },
} as const satisfies { readonly [model: string]: Level };

/** The name of a consistency model that can be checked. */
export type ConsistencyModel = keyof typeof levels;

/** All consistency models that can be checked. */
export const consistencyModels: readonly ConsistencyModel[] = Object.keys(levels).filter(isConsistencyModel);

/** The default of Elle and of Maelstrom. */
export const defaultConsistencyModel: ConsistencyModel = "strict-serializable";

/** Whether a model of this name can be checked. */
export function isConsistencyModel(name: string): name is ConsistencyModel {
  return Object.hasOwn(levels, name);
}

/** What a model demands. */
export function levelOf(model: ConsistencyModel): Level {
  return levels[model];
}

/** Whether a level forbids all that `isolation` forbids. */
export function isAtLeast(level: Level, isolation: Level["isolation"]): boolean {
  return isolations.indexOf(level.isolation) >= isolations.indexOf(isolation);
}

/** Some levels that `level` includes, the weakest first. */
export function weakerLevels({ isolation, order }: Level): Level[] {
  const unordered = isolations.slice(0, isolations.indexOf(isolation) + 1);
  const ordered = orders.slice(1, orders.indexOf(order) + 1);
  return [
    ...unordered.map((each): Level => ({ isolation: each, order: "none" })),
    ...ordered.map((each): Level => ({ isolation, order: each })),
  ].slice(0, -1);
}

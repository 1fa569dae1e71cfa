/** The verdict on transactions, for `adrift test` and `adrift check`. */

import { count, listed } from "../../base/words.ts";
import type { VerdictName } from "../check.ts";
import { keyOf } from "../workloads/calls.ts";
import { anomalyOfCycle } from "./cycles.ts";
import { Dependencies } from "./dependencies.ts";
import { type ConsistencyModel, isAtLeast, type Level, levelOf, weakerLevels } from "./levels.ts";
import { shrunk } from "./shrink.ts";
import type { Anomaly, Data, Transaction } from "./transaction.ts";
import { readAnomalies, Versions } from "./versions.ts";
import { cycleByInference } from "./write-order.ts";

/** What transactions must keep. */
export type Demands = {
  readonly data: Data;
  readonly models: readonly ConsistencyModel[];
  /** Whether a write must be newer than what its transaction read there, at every level. Maelstrom demands it. */
  readonly writesFollowReads: boolean;
};

/** The result of `checkIsolation`. */
export type Isolated<Each> = {
  /** The violated model, or all that were checked. */
  readonly name: string;
  readonly verdict: VerdictName;
  readonly reason: string;
  /** The transactions that `reason` calls T1, T2 and so on; empty unless `invalid`. */
  readonly shown: readonly Each[];
  readonly about?: unknown;
};

/** Looks for the anomalies that the models forbid. Time and memory grow about linearly with the history. */
export function checkIsolation<Each extends Transaction>(history: readonly Each[], demands: Demands): Isolated<Each> {
  const transactions = history.toSorted((one, other) => one.invokedAt - other.invokedAt);
  const name = listed(demands.models);
  const versions = new Versions(transactions, demands.data);
  const undecided = obstacleOf(versions);
  if (undecided !== null) return { name, verdict: "unknown", reason: undecided, shown: [] };
  const unfinished: ConsistencyModel[] = [];
  for (const model of demands.models) {
    const find = (some: Versions) => findAnomaly(some, levelOf(model), demands.writesFollowReads);
    const found = find(versions);
    if (found === "unfinished") unfinished.push(model);
    if (found === null || found === "unfinished") continue;
    const anomaly = shrunk(found, transactions, demands.data, find);
    const involved = new Set(anomaly.transactions);
    const shown = transactions.filter((each) => involved.has(each));
    const numbers = new Map<Transaction, number>(shown.map((each, at) => [each, at + 1]));
    const legend = shown.length === 1 ? "T1 is shown below" : "T1 is the first below";
    const reason = `Anomaly ${anomaly.name} (${legend}): ${anomaly.explain((each) => `T${numbers.get(each)}`)}`;
    return { name: model, verdict: "invalid", reason, shown, about: anomaly.about };
  }
  if (unfinished.length > 0) return { name: listed(unfinished), verdict: "unknown", reason: limitReached, shown: [] };
  const reason = `No forbidden anomaly was found among ${count(versions.footprints.size, "committed transaction")}.`;
  return { name, verdict: "valid", reason, shown: [] };
}

const limitReached =
  "The search for the order of writes reached its limit before it found an anomaly. Record a shorter history, or use lists, " +
  "whose reads show that order.";

/** Why there can be no verdict; `null` if there can. */
function obstacleOf({ ambiguous, footprints }: Versions): string | null {
  if (ambiguous === null)
    return footprints.size === 0 ? "No transaction succeeded, so there is nothing to check." : null;
  const how = ambiguous.writer === null ? "is written, and is also the initial value" : "is written more than once";
  return (
    `At key ${ambiguous.key.name}, ${keyOf(ambiguous.value)} ${how}, so a read does not show which write it saw. ` +
    "Record a history in which each write of a key has its own value."
  );
}

function findAnomaly(versions: Versions, level: Level, writesFollowReads: boolean): Anomaly | "unfinished" | null {
  for (const [name, isolation] of readAnomalies) {
    const anomaly = versions.anomalies.get(name);
    if (anomaly !== undefined && isAtLeast(level, isolation)) return anomaly;
  }
  const dependencies = new Dependencies(versions, level, writesFollowReads);
  const cycle = dependencies.cycle();
  if (cycle === null) {
    const inferred = isAtLeast(level, "snapshot") ? cycleByInference(versions, dependencies, level) : null;
    return inferred === null || inferred === "unfinished" ? inferred : anomalyOfCycle(inferred);
  }
  // A cycle that a weaker level forbids too is the more serious one.
  for (const weaker of weakerLevels(level)) {
    const worse = new Dependencies(versions, weaker, writesFollowReads).cycle();
    if (worse !== null) return anomalyOfCycle(worse);
  }
  return anomalyOfCycle(cycle);
}

/** Reduces an anomaly to transactions of which none can be left out. */

import { keyOf } from "../workloads/calls.ts";
import type { Anomaly, Data, Step, Transaction } from "./transaction.ts";
import { Versions } from "./versions.ts";

/** Anomalies with fewer transactions are plain enough, and those with more would take too long. */
const shrunkCount = { min: 5, max: 100 };

/**
 * Leaves out one transaction after the other while `find` still finds an anomaly among the rest.
 *
 * @param history In the order of the invocations.
 */
export function shrunk(
  anomaly: Anomaly,
  history: readonly Transaction[],
  data: Data,
  find: (versions: Versions) => Anomaly | "unfinished" | null,
): Anomaly {
  const involved = new Set(anomaly.transactions);
  if (involved.size < shrunkCount.min || involved.size > shrunkCount.max) return anomaly;
  let smallest = anomaly;
  let kept = history.filter((each) => involved.has(each));
  for (const candidate of kept) {
    const rest = kept.filter((each) => each !== candidate);
    const copies = alone(rest, data);
    const found = find(new Versions([...copies.values()], data));
    if (found === null || found === "unfinished") continue;
    const originals = new Map(Array.from(copies, ([original, copy]) => [copy, original]));
    const originalOf = (copy: Transaction) => originals.get(copy) ?? copy;
    smallest = {
      ...found,
      transactions: found.transactions.map(originalOf),
      explain: (nameOf) => found.explain((copy) => nameOf(originalOf(copy))),
    };
    kept = rest;
  }
  return smallest;
}

/** Copies of the transactions without what they read from others. A valid history stays valid by that. */
function alone(transactions: readonly Transaction[], data: Data): Map<Transaction, Transaction> {
  const writes = transactions.flatMap(({ steps }) => steps.filter(([kind]) => kind !== "r"));
  const written = new Set(writes.map(([, key, value]) => keyOf([key, value])));
  const reduced = (step: Step): Step[] => {
    const [kind, key, value = null] = step;
    if (kind !== "r" || value === null) return [step];
    const isKnown = (element: unknown) => written.has(keyOf([key, element]));
    if (data === "lists" && Array.isArray(value)) return [[kind, key, value.filter(isKnown)]];
    return isKnown(value) ? [step] : [];
  };
  return new Map(transactions.map((each) => [each, { ...each, steps: each.steps.flatMap(reduced) }]));
}

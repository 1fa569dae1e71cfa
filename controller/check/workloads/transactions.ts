/** The transactions of `adrift test`: do the nodes' answers keep the consistency models? */

import { checkIsolation } from "../isolation/isolation.ts";
import type { ConsistencyModel } from "../isolation/levels.ts";
import type { Data, Step } from "../isolation/transaction.ts";
import { broken, type Call, type Judged, keyOf } from "./calls.ts";

/** Checks calls of the type `txn`, whose steps change `lists` or `registers`. */
export function checkTransactions(calls: readonly Call[], data: Data, models: readonly ConsistencyModel[]): Judged {
  const transactions = calls.map((call) => {
    const { client, outcome, invokedAtUs, completedAtUs } = call;
    const steps: readonly Step[] = (outcome === "ok" ? call.answer : call.request)?.["txn"];
    const completedAt = (outcome === "ok" ? completedAtUs : null) ?? Number.POSITIVE_INFINITY;
    return { steps, outcome, process: client, invokedAt: invokedAtUs, completedAt, call };
  });
  for (const { steps, call } of transactions) {
    const problem = call.outcome === "ok" ? problemOf(steps, call.request["txn"], data) : null;
    if (problem !== null) return broken("isolation", `${call.node} ${problem}`, [call]);
  }
  const { shown, about, ...judged } = checkIsolation(transactions, { data, models, writesFollowReads: true });
  return { ...judged, calls: shown.map(({ call }) => call), ...(about !== undefined && { about }) };
}

/** What is wrong with the form of an answer; `null` if nothing is. */
function problemOf(answered: readonly Step[], requested: readonly Step[], data: Data): string | null {
  if (outlineOf(answered) !== outlineOf(requested)) {
    return "answered with other steps than those of the request. Return the same steps, with the values of reads filled in.";
  }
  const read = answered.find(([kind, , value]) => kind === "r" && value !== null && !Array.isArray(value));
  if (data === "registers" || read === undefined) return null;
  return `returned ${keyOf(read[2])} for key ${keyOf(read[1])}. A read must return a list, or null for an empty one.`;
}

function outlineOf(steps: readonly Step[]): string {
  return keyOf(steps.map(([kind, key, value]) => [kind, key, kind === "r" ? null : value]));
}

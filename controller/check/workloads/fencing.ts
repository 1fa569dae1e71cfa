/** Locks with fencing tokens: does the store reject the write of a client that has lost its lock? */

import { countLeading } from "../../../device/lists.ts";
import { broken, type Call, endOf, type Judged, kept, keyOf, lastFinalCalls, overdue, silentNode } from "./calls.ts";

/** What clients did with a lock, and with the value that it protects. */
export type FencingHistory = {
  /** Successful ones. */
  readonly acquires: readonly Tokened[];
  /** All except those that certainly had no effect. */
  readonly writes: readonly (Tokened & { readonly value: unknown })[];
  /** Answered reads. */
  readonly reads: readonly { readonly value: unknown; readonly call: Call }[];
};

type Tokened = { readonly token: number | bigint; readonly call: Call };

const name = "fencing";

/** Checks that each holder gets a larger token, and that no write with an older token follows one with a newer token. */
export function checkFencing(calls: readonly Call[], { acquires, writes, reads }: FencingHistory): Judged {
  const holders = new Map<number | bigint, Call>();
  for (const { token, call } of acquires) {
    const before = holders.get(token);
    if (before !== undefined) {
      const reason = `Two clients got the lock with the same token ${token}. Each holder needs a larger one.`;
      return broken(name, reason, [before, call]);
    }
    holders.set(token, call);
  }
  const late = firstOlder(acquires);
  if (late !== null) {
    const reason = `A client got the lock with token ${late.then.token}, after another one had it with token ${late.before.token}. Tokens must grow.`;
    return broken(name, reason, [late.before.call, late.then.call]);
  }
  const accepted = writes.filter(({ call }) => call.outcome === "ok");
  const old = firstOlder(accepted);
  if (old !== null) {
    const { before, then } = old;
    const reason =
      `${then.call.node} accepted a write with token ${then.token}, after ${before.call.node} had accepted one with token ${before.token}. ` +
      "The first client had lost its lock without noticing it. Reject a token that is older than the newest one seen.";
    return broken(name, reason, [before.call, then.call], then.value);
  }
  return checkReads(writes, reads) ?? checkEnd(calls, writes, accepted, reads);
}

/** The values that a store may have before its first write. */
const initialValues: readonly unknown[] = [null, 0, ""];

/** Checks that no read returns the value of a rejected write, or one that no client had written. */
function checkReads(writes: FencingHistory["writes"], reads: FencingHistory["reads"]): Judged | null {
  const begunAtUs = new Map(writes.map(({ value, call }) => [keyOf(value), call.invokedAtUs]));
  for (const { value, call } of reads) {
    if (initialValues.includes(value) || (begunAtUs.get(keyOf(value)) ?? Number.POSITIVE_INFINITY) <= endOf(call))
      continue;
    const reason = `${call.node} returned ${keyOf(value)}, which no client had written, or only with a write that was rejected.`;
    return broken(name, reason, [call], value);
  }
  return null;
}

function checkEnd(
  calls: readonly Call[],
  writes: FencingHistory["writes"],
  accepted: FencingHistory["writes"],
  reads: FencingHistory["reads"],
): Judged {
  const finals = lastFinalCalls(calls);
  const silent = silentNode(name, finals);
  if (silent !== null) return silent;
  let newest: number | bigint = Number.NEGATIVE_INFINITY;
  for (const { token } of accepted) if (token > newest) newest = token;
  const possible = new Set(writes.filter(({ token }) => token >= newest).map(({ value }) => keyOf(value)));
  const wrong = reads.find(({ call, value }) => finals.get(call.node) === call && !possible.has(keyOf(value)));
  if (wrong === undefined || accepted.length === 0) {
    return kept(name, `None of ${accepted.length} accepted writes has an older token than one before it.`);
  }
  const last = accepted.filter(({ token }) => token === newest).map(({ call }) => call);
  const reason = `${wrong.call.node} returns ${keyOf(wrong.value)} in the end, which was not written with the newest token ${newest}.`;
  return overdue(name, reason, [...last, wrong.call]);
}

/** The first item with a smaller token than one that had ended before it began. */
function firstOlder<Item extends Tokened>(
  items: readonly Item[],
): { readonly before: Item; readonly then: Item } | null {
  const ended = items.toSorted((one, other) => endOf(one.call) - endOf(other.call));
  let newest: Item | null = null;
  let passed = 0;
  for (const then of items.toSorted((one, other) => one.call.invokedAtUs - other.call.invokedAtUs)) {
    const end = countLeading(ended, ({ call }) => endOf(call) < then.call.invokedAtUs);
    for (const next of ended.slice(passed, end)) if (newest === null || next.token > newest.token) newest = next;
    passed = end;
    if (newest !== null && then.token < newest.token) return { before: newest, then };
  }
  return null;
}

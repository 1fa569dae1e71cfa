/** Which acknowledged writes does no final read show? Whatever the consistency model, only certain losses count. */

import { type Call, endOf, keyOf } from "./calls.ts";

/** At least `count` writes of these calls are lost. */
export type Losses = { readonly count: number; readonly writes: readonly Call[] };

/** A read or write of a successful call. A read of a key that does not exist has the value `null`. */
export type Access = { readonly isWrite: boolean; readonly key: unknown; readonly value: unknown; readonly call: Call };

/** The loss of exactly these writes. */
export function lossOf(writes: readonly { readonly call: Call }[]): Losses {
  return { count: writes.length, writes: writes.map(({ call }) => call) };
}

/** For lists to which each value is appended once. */
export function lostAppends(accesses: readonly Access[]): Losses {
  return lostByKey(accesses, (finalValues) => {
    const found = new Set(finalValues.flat().map(keyOf));
    return ({ value }) => !found.has(keyOf(value));
  });
}

/**
 * For registers to which each value is written once. A write is lost if each final read returns nothing, or a value from before it.
 *
 * @param order With `each node`, a value is older only if the write's own node had it: weak models may reorder writes to different nodes.
 */
export function lostOverwrites(accesses: readonly Access[], order: "real time" | "each node"): Losses {
  return lostByKey(accesses, (finalValues, ofKey) => {
    const byValue = Map.groupBy(ofKey, ({ value }) => keyOf(value));
    const precedes = (one: Access, write: Access): boolean =>
      one.call === write.call
        ? ofKey.indexOf(one) < ofKey.indexOf(write)
        : endOf(one.call) < write.call.invokedAtUs && (order === "real time" || one.call.node === write.call.node);
    return (write) =>
      finalValues.every((value) => value === null || byValue.get(keyOf(value))?.some((one) => precedes(one, write)));
  });
}

function lostByKey(
  accesses: readonly Access[],
  testFor: (finalValues: readonly unknown[], ofKey: readonly Access[]) => (write: Access) => boolean,
): Losses {
  const lost = [...Map.groupBy(accesses, ({ key }) => keyOf(key)).values()].flatMap((ofKey) => {
    const finalValues = ofKey.filter(({ call }) => call.isFinal).map(({ value }) => value);
    return finalValues.length === 0 ? [] : ofKey.filter(({ isWrite }) => isWrite).filter(testFor(finalValues, ofKey));
  });
  return lossOf(lost);
}

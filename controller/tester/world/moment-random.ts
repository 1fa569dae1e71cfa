/**
 * Random numbers that depend on the time at which they are drawn, and not on how many were drawn before. A failure that needs
 * certain delays then survives when shrinking drops an earlier request or fault.
 */

import type { Random } from "../../../device/random.ts";

/** A generator that begins anew whenever `nowUs` has changed. */
export function byMoment(random: Random, nowUs: () => number): Random {
  let moment = { atUs: Number.NaN, random };
  const current = (): Random => {
    const atUs = nowUs();
    if (atUs !== moment.atUs) moment = { atUs, random: random.fork(String(atUs)) };
    return moment.random;
  };
  return {
    between: (min, max) => current().between(min, max),
    chance: (numerator, denominator) => current().chance(numerator, denominator),
    pick: (items) => current().pick(items),
    fork: (purpose) => random.fork(purpose),
  };
}

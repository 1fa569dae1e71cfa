/** The rules of the cache that a mutant can replace. */

import { redisRules } from "../../../device/gateway/redis/rules.ts";
import { cacheRules } from "../../../device/machine/cache/index.ts";

/** The correct rules of the boards' gateways and machines. */
export const cacheServiceRules = { gateway: redisRules, machine: cacheRules };

/** A set of these rules. */
export type CacheServiceRules = typeof cacheServiceRules;

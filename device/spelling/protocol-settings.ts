/** The values that the protocols' settings may have, for the schemas of `board.yaml` and `bench.yaml`. */

/** The limits of a whole number, both inclusive. */
export type Limits = { readonly min: number; readonly max: number; readonly unit: string };

/** The settings under `redis`. */
export const redisValues = {
  mode: ["majority", "best-effort"],
  lagMax: { min: 1, max: 1_000_000, unit: "changes" },
  between: ["wait", "work", "stale"],
  sessionMs: { min: 1_000, max: 60_000, unit: "milliseconds" },
  maxmemoryMegabytes: { min: 1, max: 1_000_000, unit: "megabytes" },
  eviction: ["volatile-lru", "allkeys-lru", "noeviction"],
  origin: {
    meaning: "an http:// or https:// URL without a user, a query or a fragment",
    // A board also parses the URL. A bench does not: its simulated runs never connect to the origin, and must stay readable.
    patternOfBoard: /^https?:\/\/[^\s/?#@]+(?:\/[^\s?#]*)?$/,
    patternOfBench: /^https?:\/\/(?:[\w.-]+|\[[\da-fA-F:.]+\])(?::\d{1,5})?(?:\/[^\s?#]*)?$/,
  },
  version: { meaning: "a version of three numbers, such as 4.0.0", pattern: /^\d{1,3}\.\d{1,3}\.\d{1,3}$/ },
} as const;

/** The settings under `kafka`. */
export const kafkaValues = {
  partitions: { min: 1, max: 1_024, unit: "partitions" },
  replicas: { min: 1, max: 7, unit: "replicas" },
} as const;

/** Completes "must be ...". */
export function describeLimits({ min, max, unit }: Limits): string {
  return `a whole number of ${unit}, ${min} to ${max}`;
}

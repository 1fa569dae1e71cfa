/** Summarizes latencies as Jepsen and Maelstrom do. */

/** The points of a distribution that Maelstrom reports. */
export type Quantiles = { readonly [Point in "min" | "median" | "p95" | "p99" | "max"]: number };

/** The quantiles of some values, without interpolation, as in Jepsen; `null` without values. */
export function quantilesOf(values: readonly number[]): Quantiles | null {
  if (values.length === 0) return null;
  const sorted = Float64Array.from(values).sort();
  const at = (share: number) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
  return { min: at(0), median: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}

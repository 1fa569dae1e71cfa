import type { Problems } from "../../../hardware/yaml-file.ts";
import { formatDurationUs, parseDurationUs } from "../../../sim/kernel/duration.ts";

/** The range and the default of a duration. */
export type DurationBounds = { readonly minUs: number; readonly maxUs: number; readonly defaultUs: number };

/** The duration under a key of `workload`, in microseconds. Adds a problem if it is out of bounds. */
export function boundedDurationUs<Key extends string>(
  written: { readonly [Each in NoInfer<Key>]?: string | undefined },
  key: Key,
  { minUs, maxUs, defaultUs }: DurationBounds,
  problems: Problems,
): number {
  const duration = written[key];
  if (duration === undefined) return defaultUs;
  const us = parseDurationUs(duration);
  if (us < minUs || us > maxUs) {
    const message = `The ${key} is ${duration}; it must be between ${formatDurationUs(minUs)} and ${formatDurationUs(maxUs)}.`;
    problems.add(["workload", key], message);
  }
  return us;
}

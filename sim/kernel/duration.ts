/** Durations as text, such as `300ms`, `1.5 s`, `2 minutes` or `1m30s`, and as whole microseconds. */

import { parseDurationUs } from "../../device/spelling/units.ts";

export { parseDurationUs };

/** Whether the text is a duration without a minus sign. */
export function isDuration(text: string): boolean {
  return parseDurationUs(text) >= 0;
}

/** The shortest exact text of a duration: `1.5s`, `300ms`, `2m`. */
export function formatDurationUs(durationUs: number): string {
  const size = Math.abs(durationUs);
  if (size >= 60_000_000 && size % 60_000_000 === 0) return `${durationUs / 60_000_000}m`;
  if (size >= 1_000_000) return `${durationUs / 1_000_000}s`;
  if (size >= 1_000) return `${durationUs / 1_000}ms`;
  return size === 0 ? "0s" : `${durationUs}us`;
}

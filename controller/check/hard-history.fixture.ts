/** Histories that need a long search. */

import type { HistoryEvent } from "./history/history.ts";

/** One easy read, then 60 lost adds of even numbers and a read of an odd sum. The searches try every subset. */
export function hopeless(key: string): HistoryEvent[] {
  const common = { key, atUs: 0 };
  const read = (result: number | null): HistoryEvent[] => [
    { ...common, process: key, op: "read", type: "invoke" },
    { ...common, process: key, op: "read", type: "ok", result },
  ];
  const adds = Array.from(
    { length: 60 },
    (_, at): HistoryEvent => ({
      ...common,
      process: `${key}${at}`,
      op: "add",
      type: "invoke",
      value: 2 * (at + 9) ** 5,
    }),
  );
  return [...read(null), ...adds, ...read(17_000_000_001)];
}

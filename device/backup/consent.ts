/** Decides when the operator must confirm, and what becomes of a command that was interrupted after a confirmation. */

import { type RestoreRules, restoreRules } from "./rules.ts";

/** How far a replacement has come in one data directory. */
export type ReplacementStep =
  /** The board can start, and may have served its former data since. */
  | "untouched"
  /** The board cannot start. Its former data may be set aside. */
  | "blocked"
  /** Some or all of the new data is in place. */
  | "installed";

/** Which data the boards keep after an interruption: `complete` the new, `abandon` the former. */
export type Settlement = "complete" | "abandon";

/** Keeps the data that may have served since the interruption. */
export function settlementOf(steps: readonly ReplacementStep[], rules: RestoreRules = restoreRules): Settlement {
  return rules.completesInterrupted(steps.includes("installed")) ? "complete" : "abandon";
}

/** What a plan puts at risk, and whether an operator is there to read it. */
export type Stakes = { readonly replacesData: boolean; readonly namesLosses: boolean; readonly isTerminal: boolean };

/** Scripts may fill empty data directories without `--yes`: the source stays as it is. */
export function needsConfirmation({ replacesData, namesLosses, isTerminal }: Stakes): boolean {
  return replacesData || (namesLosses && isTerminal);
}

/** What `adrift lab` hands to the page for a program that the page cannot edit. */

import type { LabFailure } from "../grade.ts";
import type { Bundle } from "../script/learner.ts";
import type { Trace } from "../trace/trace.ts";

/** The name under which the page fetches the run. It is never stored. */
export const terminalRunFile = "terminal-run.json";

/** The run of a program in any language. `trace` is `null` if the failure did not repeat. */
export type TracedRun = { readonly failure: LabFailure; readonly trace: Trace | null };

/** A recorded run, or compiled TypeScript, which the page runs itself. */
export type TerminalRun = (TracedRun | { readonly failure: LabFailure; readonly bundle: Bundle }) & {
  /** The name of the lab folder. */
  readonly lab: string;
  /** The learner's files, named as in places such as `raft.py:12`. */
  readonly files: readonly { readonly name: string; readonly source: string }[];
};

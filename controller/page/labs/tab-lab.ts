/** A lab as the page gets it: with the texts of its files. */

import type { Lab } from "../../labs/lab.ts";

export type TabLab = Omit<Lab, "path"> & {
  /** The task, as Markdown. */
  readonly task: string;
  /** The learner's file: the starting version, and the model answer. */
  readonly start: string;
  readonly answer: string;
  /** In a long lab: the task of each check, and an answer that passes up to it. */
  readonly stages: readonly { readonly check: string; readonly task: string; readonly answer: string }[];
  /** The program whose run answers the question. */
  readonly example: string;
  /** Whether code that has passed is tried in larger random cases. */
  readonly hasLargerCases: boolean;
  /** Whether a part of the lab happens on a real bench. The list shows such a lab with its command. */
  readonly needsTerminal: boolean;
};

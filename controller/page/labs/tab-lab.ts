/** A lab as the page gets it: with the texts of its files. */

import type { Lab } from "../../course/lab.ts";
import type { Instruction } from "../../course/steps/instruction.ts";

export type TabLab = Omit<Lab, "path"> & {
  /** The version of Adrift that the checks are from. */
  readonly release: string;
  /** The task, as Markdown. */
  readonly task: string;
  /** In a lab for any language: the page on its messages, as Markdown. */
  readonly protocol: string | null;
  readonly instructions: readonly Instruction[];
  /** The learner's file: the starting version, and the model answer. */
  readonly start: string;
  readonly answer: string;
  /** In a long lab: the task of each check. */
  readonly stages: readonly { readonly check: string; readonly task: string }[];
  /** The program whose run answers the question. */
  readonly example: string;
  /** Whether a part of the lab happens on a real bench. The list shows such a lab with its command. */
  readonly needsTerminal: boolean;
};

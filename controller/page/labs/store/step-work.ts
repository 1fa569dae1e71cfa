/** The work that browser and terminal share. A step's id is any line of text, such as `story election` or `lab 05-votes`. */

import type { Progress } from "../../../course/work/progress.ts";
import type { Serials } from "../../../course/work/versions.ts";

/** The work on one step of the course. Only a lab has more than `progress`. */
export type StepWork = {
  readonly source?: string | undefined;
  /** The changes that the code contains. Code that an editor has saved in the folder has none. */
  readonly serials?: Serials | undefined;
  readonly prediction?: string | undefined;
  readonly progress?: Progress | undefined;
};

/** The content of `my-labs`. `steps` has the finished steps, and every lab that no problem concerns. */
export type FolderWork = {
  readonly path: string;
  readonly steps: Readonly<Record<string, StepWork>>;
  readonly problems: readonly string[];
};

export const finished: StepWork = { progress: { isPassed: true, earlier: null } };

export function isLab(id: string): boolean {
  return id.startsWith("lab ");
}

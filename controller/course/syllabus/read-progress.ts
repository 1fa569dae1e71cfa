/** A learner's progress, as the terminal finds it in `my-labs`. */

import { join } from "node:path";
import type { Lab } from "../lab.ts";
import { readLabs } from "../lab-folders.ts";
import { readText } from "../work/code-file.ts";
import { labsFolderName, Workspace } from "../workspace.ts";
import type { StateOf, StepState } from "./course.ts";

/** The file in `my-labs` with a line for each finished step other than a lab. */
export const stepsFile = ".finished-steps.txt";

/** Reads the states of all steps. `folder` contains `my-labs`. */
export function readProgress(folder: string): StateOf {
  const states = new Map(readLabs().map((lab) => [lab.number, readLabState(folder, lab)]));
  const finished = readFinishedSteps(join(folder, labsFolderName));
  return ({ lab, id }) => (lab && states.get(lab.number)) ?? (finished.includes(id) ? "passed" : "new");
}

/** Reads the state of one lab. */
export function readLabState(folder: string, lab: Lab): StepState {
  const workspace = new Workspace(lab, join(folder, labsFolderName, lab.name));
  if (!workspace.exists) return "new";
  return workspace.isPassed ? "passed" : "begun";
}

/** The ids of the finished steps other than labs, from the folder `my-labs`. */
export function readFinishedSteps(folder: string): readonly string[] {
  return readText(join(folder, stepsFile))?.match(/.+/g) ?? [];
}

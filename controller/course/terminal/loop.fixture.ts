/** Runs the interactive loop of a lab, with a screen and a keyboard for tests. */

import { join } from "node:path";
import { painter } from "../../base/paint.ts";
import { findLab } from "../lab-folders.ts";
import { type Judge, LabSession } from "../session.ts";
import type { Instruction } from "../steps/instruction.ts";
import { Workspace } from "../workspace.ts";
import { runLoop } from "./loop.ts";

/** Starts a lab's loop with the starting point, whose prediction is made. */
export function startLoop(number: string, folder: string, judge: Judge, instructions: readonly Instruction[] = []) {
  const lab = findLab(number);
  const workspace = new Workspace(lab, join(folder, lab.name));
  workspace.prepare();
  workspace.predict("a");
  const keys: string[] = [];
  const interruption = { isRequested: false };
  let text = "";
  const loop = runLoop({
    lab,
    workspace,
    session: new LabSession(lab, workspace, judge, instructions),
    screen: { write: (more) => (text += more), isTerminal: true, isColoured: false, isClosed: false, columns: 100 },
    page: { columns: 100, paint: painter(false), lineAt: (place) => workspace.lineAt(place) },
    keyboard: { read: () => keys.shift() ?? null },
    interruption,
    folder,
    noteRuns: () => undefined,
    showRun: ({ check }) => Promise.resolve(`the page of ${check}`),
  });
  return { workspace, loop, interruption, press: (key: string) => keys.push(key), text: () => text };
}

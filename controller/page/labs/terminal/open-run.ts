/** Fetches the run that `adrift lab` serves. */

import { type TerminalRun, terminalRunFile } from "../../../course/terminal/terminal-run.ts";
import { Player } from "../player.ts";
import type { TabLab } from "../tab-lab.ts";
import type { LabTools } from "../tools.ts";

/** The player is idle if the run is a recording. Close it when the learner leaves. */
export type OpenedTerminalRun = {
  readonly lab: TabLab;
  readonly run: TerminalRun;
  readonly player: Player;
  readonly tools: LabTools;
};

/** `null` if the server has no run of this lab, as when the address is from an earlier session. */
export async function fetchRun({ name }: TabLab): Promise<TerminalRun | null> {
  const response = await fetch(terminalRunFile).catch(() => null);
  const run: TerminalRun | null = response?.ok ? await response.json() : null;
  return run?.lab === name ? run : null;
}

/** Repeats the run in a worker, unless it is a recording. */
export function openRun(lab: TabLab, run: TerminalRun, tools: LabTools): OpenedTerminalRun {
  const player = new Player();
  if ("bundle" in run) void player.show({ bundle: run.bundle, check: run.failure.check, failure: run.failure });
  return { lab, run, player, tools };
}

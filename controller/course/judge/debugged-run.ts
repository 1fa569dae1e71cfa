/** A failing run that is repeated in a process of its own, where a debugger can stop it. */

import { Child } from "../../base/child/child.ts";
import { portsFrom } from "../../base/ports.ts";
import type { EarlierFailure } from "../grade.ts";
import type { Bundle } from "../script/learner.ts";
import { startProcess } from "./processes.ts";

/** What the process repeats. */
export type DebuggedCase = {
  readonly bundle: Bundle;
  /** The learner's folder. */
  readonly folder: string;
  readonly failure: EarlierFailure;
  /** Breakpoints, such as `tell.ts:12`. If empty, the run stops at the start of each of the learner's functions. */
  readonly places: readonly string[];
};

/** A run that waits for a debugger at `address`, and then stops at the learner's lines. `child` also ends while it is paused. */
export type DebuggedRun = { readonly address: string; readonly child: Child<DebuggedCase, "ready"> };

/** Node's default inspector port, which debuggers try first. */
const usualPort = 9_229;

/** Resolves when a debugger can attach. */
export async function startDebuggedRun(given: DebuggedCase): Promise<DebuggedRun> {
  const port = await portsFrom(usualPort)();
  // Editors read the port from the command line. The process opens it when it is ready.
  const started = startProcess("debugged-process", [`--inspect-port=${port}`]);
  const child = new Child<DebuggedCase, "ready">(started, { hasOwnGroup: true });
  child.send(given);
  await child.receive();
  return { address: `127.0.0.1:${port}`, child };
}

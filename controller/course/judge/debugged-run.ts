/** A failing run that is repeated in a process of its own, where a debugger can stop it. */

import { Child } from "../../base/child/child.ts";
import { portsFrom } from "../../base/ports.ts";
import { UserError } from "../../base/shell.ts";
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

/** A run that waits for a debugger at the secret WebSocket `address`, and then stops at the learner's lines. `child` also ends while it is paused. */
export type DebuggedRun = { readonly address: string; readonly child: Child<DebuggedCase, string> };

/** Node's default inspector port. */
const usualPort = 9_229;

/** Resolves when a debugger can attach. */
export async function startDebuggedRun(given: DebuggedCase): Promise<DebuggedRun> {
  const port = await portsFrom(usualPort)();
  // By default, the port hands its address to any user of the machine, who can then run code in this process.
  const started = startProcess("debugged-process", [`--inspect-port=${port}`, "--inspect-publish-uid=stderr"]);
  const child = new Child<DebuggedCase, string>(started, { hasOwnGroup: true });
  child.send(given);
  const address = await child.receive();
  if (address === null) throw new UserError("The run for the debugger could not start. Start the lab again.");
  return { address, child };
}

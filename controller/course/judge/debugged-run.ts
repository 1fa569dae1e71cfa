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

/** Node's default inspector port, which debuggers try first. */
const usualPort = 9_229;

/** A run that waits for a debugger, and then stops at the learner's lines. */
export class DebuggedRun {
  /** Where debuggers can attach. */
  readonly address: string;
  readonly #child: Child<DebuggedCase, "ready">;

  private constructor(given: DebuggedCase, port: number) {
    this.address = `127.0.0.1:${port}`;
    // Editors read the port from the command line. The process opens it when it is ready.
    this.#child = new Child(startProcess("debugged-process", [`--inspect-port=${port}`]), { hasOwnGroup: true });
    this.#child.send(given);
  }

  /** Resolves when a debugger can attach. */
  static async start(given: DebuggedCase): Promise<DebuggedRun> {
    const run = new DebuggedRun(given, await portsFrom(usualPort)());
    await run.#child.receive();
    return run;
  }

  /** Whether the run is over, or was ended. */
  get hasEnded(): boolean {
    return this.#child.endedWith !== null;
  }

  /** Ends the run, even if it is paused in a debugger. */
  end(): void {
    void this.#child.end();
  }
}

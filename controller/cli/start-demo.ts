/** Starts `adrift demo`, which is usually the first command in a checkout. */

import { showWhile } from "../base/progress.ts";
import type { ExitStatus, Shell } from "../base/shell.ts";
import { readPageBundle } from "../page/bundles.ts";
import type { DemoOptions } from "./demo.ts";

/** Loads and runs the demonstration, while another process bundles the page for its report. */
export async function startDemo(shell: Shell, options: DemoOptions): Promise<ExitStatus> {
  // After a failure, the report tries again and prints the reason.
  readPageBundle().catch(() => undefined);
  const { demo } = await showWhile(shell.err, "loading the simulator", () => import("./demo.ts"));
  return await demo(shell, options);
}

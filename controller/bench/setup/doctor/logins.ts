/** Tries SSH and sudo on a board. */

import { CutterFailure } from "../../cutters/cutter.ts";
import type { CommandHost } from "../../cutters/cutter-context.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import { type Finding, ok, wrong } from "./finding.ts";

const commandMsMax = 20_000;

/** Cuts by hand, relays and switches need no login, so a rack without one still works in part. */
const consequence =
  "Until then, these fail: deploy, crashes, pauses, the cutter firewall, your own nodes, and clients beside the boards.";

/** Runs a command as root, as a run would. */
export async function checkLogin(board: string, host: Pick<CommandHost, "name" | "run">): Promise<readonly Finding[]> {
  try {
    const { status, err } = await host.run(asRoot(["true"]), "", abortedAfter(commandMsMax));
    if (status === 0) return [ok(board, "SSH and sudo work")];
    const advice = `Let this user use sudo without a password, or repeat the board's flash or adoption. ${consequence}`;
    return [wrong(host.name, `SSH works, but sudo does not (${err.trim() || `status ${status}`})`, advice)];
  } catch (error) {
    if (!(error instanceof CutterFailure)) throw error;
    return [wrong(host.name, "SSH fails", `${error.message.replace(`${host.name}: `, "")} ${consequence}`)];
  }
}

/** Whether SSH gets any answer from the board, even a refusal. */
export async function isReachable(host: Pick<CommandHost, "run">): Promise<boolean> {
  try {
    await host.run(["true"], "", abortedAfter(commandMsMax));
    return true;
  } catch (error) {
    if (!(error instanceof CutterFailure)) throw error;
    return !/connect to host .*(No route to host|unreachable|Host is down|timed out)/.test(error.message);
  }
}

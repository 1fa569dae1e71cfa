/** Opens the user's browser. */

import { spawn } from "node:child_process";
import { platform } from "../../device/board/platform.ts";

/** Opens an address in the browser, if there is a desktop. */
export function openBrowser(address: string): void {
  const command = platform.browserOpener;
  if (command === null) return;
  const child = spawn(command, [address], { stdio: "ignore", detached: true });
  // Without a browser, the user can open the printed address elsewhere.
  child.once("error", () => undefined);
  child.unref();
}

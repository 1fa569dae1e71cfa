/** Opens the user's browser. */

import { spawn } from "node:child_process";
import { parse } from "node:path";
import { fileURLToPath } from "node:url";
import { platform } from "../../device/board/platform.ts";

/** Opens an address in the browser, if there is a desktop. */
export function openBrowser(address: string): void {
  const command = platform.browserOpener;
  if (command === null) return;
  // Windows cannot open the paths of WSL, but WSL translates the working directory.
  const file = command === "explorer.exe" && address.startsWith("file:") ? parse(fileURLToPath(address)) : null;
  const child = spawn(command, [file?.base ?? address], { cwd: file?.dir, stdio: "ignore", detached: true });
  // Without a browser, the user can open the printed address elsewhere.
  child.once("error", () => undefined);
  child.unref();
}

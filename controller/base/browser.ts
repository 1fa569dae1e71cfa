/** Opens the user's browser. */

import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { platform } from "../../device/board/platform.ts";
import { orElse, removePath } from "./file-system.ts";

/** The time that a browser gets to start and read the file that redirects it. */
const redirectLifetimeMs = 120_000;

/** Opens an address in the browser, if there is a desktop. Other users of the machine cannot learn the address. */
export function openBrowser(address: string, command = platform.browserOpener): void {
  if (command === null) return;
  // Windows hides command lines from other users. Elsewhere, `ps` shows them.
  const target = command.startsWith("explorer") ? address : orElse(() => writeRedirect(address), null);
  // Without a browser, the user can open the printed address elsewhere.
  if (target === null) return;
  const child = spawn(command, [target], { stdio: "ignore", detached: true });
  child.once("error", () => undefined);
  child.unref();
}

/** Writes a short-lived document that only this user can read, and returns its path. */
function writeRedirect(address: string): string {
  // A browser from a snap, as on Ubuntu, can read neither the temporary folder nor hidden folders.
  const parent = existsSync(join(homedir(), "snap")) ? homedir() : tmpdir();
  const folder = mkdtempSync(join(parent, "adrift-open-"));
  const remove = (): void => {
    process.off("exit", remove);
    orElse(() => removePath(folder), undefined);
  };
  process.on("exit", remove);
  setTimeout(remove, redirectLifetimeMs).unref();
  const file = join(folder, "open.html");
  writeFileSync(file, `<!doctype html>\n<meta http-equiv="refresh" content="0; url=${address}">\n`);
  return file;
}

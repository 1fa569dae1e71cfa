/** Replaces all keys of a bench's folder with those of a new authority. */

import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { retryWhileBusySync } from "../../../device/board/disk/while-busy.mjs";
import { fillKeyFolder, type KeyFolderSettings, subjectsIn } from "./key-folder.ts";

/**
 * Gives each name in `keys/` a new key, for the same addresses. The controller's SSH key is created again when it is needed.
 * The new folder is built aside, so an interruption leaves no mixture. The old one is kept, for boards that still have its keys.
 *
 * @param folder that of the bench's file
 * @returns where the old keys are now; `null` if there were none
 */
export async function renewKeys(folder: string, settings: Omit<KeyFolderSettings, "subjects">): Promise<string | null> {
  const keys = join(folder, "keys");
  if (!existsSync(keys)) return null;
  const draft = join(folder, ".adrift", "new-keys");
  rmSync(draft, { recursive: true, force: true });
  await fillKeyFolder(draft, { ...settings, subjects: subjectsIn(keys) });
  copyOtherFiles(keys, draft);
  const former = join(
    mkdtempSync(join(folder, ".adrift", `replaced-${settings.now.toISOString().slice(0, 10)}-`)),
    "keys",
  );
  retryWhileBusySync(() => renameSync(keys, former));
  retryWhileBusySync(() => renameSync(draft, keys));
  return former;
}

/** Keeps the boards' public host keys, and the user's own files, such as the password of a switch. A `.pem` file at the top counts as an old key. */
function copyOtherFiles(from: string, to: string): void {
  for (const path of readdirSync(from, { recursive: true, encoding: "utf8" })) {
    if (/^(?:[^/\\]+\.pem|ssh[/\\].+\.key)$/.test(path) || !statSync(join(from, path)).isFile()) continue;
    mkdirSync(dirname(join(to, path)), { recursive: true, mode: 0o700 });
    copyFileSync(join(from, path), join(to, path));
  }
}

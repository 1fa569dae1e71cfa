/** The bench's side of a run's overlay, into which the preload diverts the changes of files outside the test's folder. */

import { join, sep } from "node:path";
import type { OutsideUse } from "../../../../device/program/protocol/files.ts";
import { isWithin, removePath } from "../../../base/file-system.ts";
import { hasState, isChange, ownFolderAdvice } from "./outside-files.ts";

/** The name is short, because the path of a Unix socket in it has a limit of 104 bytes. */
export function overlayIn(setFolder: string): string {
  return join(setFolder, "o.d");
}

export function removeOverlay(overlay: string): void {
  for (const path of [overlay, `${overlay}.list`]) removePath(path);
}

/** The path that the program has used for a file in the overlay; `null` for any other file. */
export function originalOf(path: string, overlay: string): string | null {
  if (!isWithin(path, overlay)) return null;
  const [root = "", ...names] = path.slice(overlay.length + 1).split(sep);
  return decodeURIComponent(root) + names.join(sep);
}

/** Why a process was ended before a change; `null` if none was. */
export function findRefusal(uses: readonly OutsideUse[]): string | null {
  const refused = uses.find(({ use }) => use === "refused");
  if (refused === undefined) return null;
  return `${refused.node} was stopped before it could change ${refused.path}. ${refused.reason}. ${ownFolderAdvice}`;
}

/** A sentence if native code may have missed a file in the overlay, which can make a correct program fail. Logs do not count. */
export function findOverlayDoubt(uses: readonly OutsideUse[]): string | null {
  const foreign = uses.find(({ use }) => use === "foreign");
  if (foreign === undefined) return null;
  const changes = uses.filter((use) => use.isCopy && isChange(use) && hasState(use.path));
  const logs = new Set(changes.filter(({ use }) => use === "append").map(({ path }) => path));
  const isForLogs = ({ use, path }: OutsideUse): boolean =>
    use === "append" || (use === "mkdir" && [...logs].some((log) => isWithin(log, path)));
  const missed = changes.find((change) => !isForLogs(change));
  if (missed === undefined) return null;
  return `But ${missed.node} has changed only a copy of ${missed.path}, which ${foreign.path} cannot see. That may be the cause. ${ownFolderAdvice}`;
}

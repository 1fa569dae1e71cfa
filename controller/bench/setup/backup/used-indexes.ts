/** Records where each restored cluster began, so that a second restore of a file begins higher even without the first one's data directories. */

import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { readTextFileOrNull } from "../../../../device/board/text-file.ts";
import { isCount, parseJson } from "../../../../device/json.ts";
import { orElse } from "../../../base/file-system.ts";
import { replaceFile } from "../../../base/whole-file.ts";
import { defaultLedgerFolder } from "../../cutters/leases/ledger.ts";

/** The file for clusters of this name. */
export function usedIndexFile(cluster: string): string {
  return join(dirname(defaultLedgerFolder()), "restores", `${encodeURIComponent(cluster)}.json`);
}

/** The first index of the last restore on this machine; 0 if none is known. */
export function readUsedIndex(cluster: string): number {
  const index = orElse(() => parseJson(readTextFileOrNull(usedIndexFile(cluster)) ?? ""), 0);
  return isCount(index) ? index : 0;
}

/** Returns whether it could be recorded. A user without a home folder must still be able to restore. */
export function recordUsedIndex(cluster: string, index: number): boolean {
  return orElse(() => {
    mkdirSync(dirname(usedIndexFile(cluster)), { recursive: true, mode: 0o700 });
    replaceFile(usedIndexFile(cluster), `${index}\n`);
    return true;
  }, false);
}

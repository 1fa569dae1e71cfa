/** The shell functions that install Node on a board. */

import { readFileSync } from "node:fs";

/** The text of `hardware/image/node.sh`. A script sets `$root` before it, which is empty except in tests. */
export function readNodeScript(): string {
  return readFileSync(new URL("../../../../hardware/image/node.sh", import.meta.url), "utf8");
}

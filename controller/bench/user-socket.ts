/** Sockets by which this user's commands find each other. They are not in a bench's folder, whose path may be too long. */

import { createHash } from "node:crypto";
import { mkdirSync, realpathSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { platform } from "../../device/board/platform.ts";
import { orElse } from "../base/file-system.ts";
import { defaultLedgerFolder } from "./cutters/leases/ledger.ts";

/** A socket in a folder that only this user can open. */
export type UserSocket = {
  readonly address: string;
  /** Prepares the address for a server. A killed process leaves its socket behind. */
  clear(): void;
};

/** The socket of one purpose for a file or folder; `null` if its address would be too long. */
export function userSocket(purpose: "panels" | "racks", path: string): UserSocket | null {
  const folder = join(dirname(defaultLedgerFolder()), purpose);
  // A built-in bench has no file at its path.
  const realPath = orElse(() => realpathSync(path), path);
  const name = createHash("sha256").update(realPath).digest("hex").slice(0, 16);
  const address = platform.socketIn(folder, name);
  if (address === null) return null;
  return {
    address,
    clear() {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      if (dirname(address) === folder) rmSync(address, { force: true });
    },
  };
}

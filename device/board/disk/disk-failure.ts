/** Converts errors of the operating system to storage's `DiskError`. */

import { errorCode, messageOf } from "../../errors.ts";
import type { DiskError, DiskResult } from "../../storage/disk.ts";

/** The result of a successful operation without a value. */
export const success: DiskResult<null> = { ok: true, value: null };

/** Describes a failed operation. `action` is a participle: "log-1 could not be flushed ...". */
export function diskFailure(path: string, action: string, error: unknown): DiskError {
  const cause = messageOf(error);
  switch (errorCode(error)) {
    case "ENOSPC":
    case "EDQUOT":
      return {
        kind: "full",
        message: `${path} could not be ${action}: the disk is full. Make room, then start the board again (${cause}).`,
      };
    case "ENOENT":
      return { kind: "missing", message: `${path} could not be ${action}: there is no such file.` };
    case "EROFS":
      return {
        kind: "failed",
        message: `${path} could not be ${action}: the disk has become read-only, as failing SD cards do. Check it (fsck), mount it with write access or replace it, then start the board again (${cause}).`,
      };
    default:
      return {
        kind: "failed",
        message: `${path} could not be ${action}: the disk reported an error. Check the card or disk, replace it if necessary, then start the board again (${cause}).`,
      };
  }
}

/** Error messages for a data folder that a board cannot use. */

import { errorCode, messageOf } from "../../errors.ts";

/** A data folder cannot be used. The message names the folder, the reason and the remedy. */
export class DataFolderError extends Error {
  override readonly name = "DataFolderError";
}

/** Converts an error of the operating system to a `DataFolderError` with a remedy. */
export function folderError(folder: string, error: unknown): DataFolderError {
  if (error instanceof DataFolderError) return error;
  return new DataFolderError(`${folder}: ${refusals[errorCode(error)] ?? `it cannot be used (${messageOf(error)}).`}`, {
    cause: error,
  });
}

const noSpace = "there is no space left. Make room on this disk, then start the board again.";
const readOnly = "it cannot be written. Mount its disk with write access, or choose another folder.";
const forbidden = "this user may not write there. Give the folder to the user that runs the board (chown).";
const notAFolder = "this is not a folder, or a part of the path is a file. Choose another path.";

/** Messages for known errors, by the operating system's code. */
const refusals: Readonly<Record<string, string>> = {
  ENOSPC: noSpace,
  EDQUOT: noSpace,
  EROFS: readOnly,
  EACCES: forbidden,
  EPERM: forbidden,
  ENOTDIR: notAFolder,
  EEXIST: notAFolder,
  ENOENT: "there is no such folder, and it cannot be made. Create its parent folder, or choose another path.",
  EIO: "the disk cannot be read or written (EIO). Replace the card or disk, and do not trust its content.",
};

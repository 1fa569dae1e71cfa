/** Explains errors of the file system that the user can resolve, for all commands. */

import { tmpdir } from "node:os";
import { errorCode } from "../../device/errors.ts";

const permission = "no permission. Work in another folder, or change the permissions.";
const noSpace = "the disk is full. Free some space, or work in another folder.";
const fileInTheWay = "a file is in the way where a folder is needed. Rename that file, or work in another folder.";

const problems: Readonly<Record<string, string>> = {
  EACCES: permission,
  EPERM: permission,
  EROFS: "the file system is read-only. Work in another folder.",
  ENOSPC: noSpace,
  EDQUOT: noSpace,
  ENOTDIR: fileInTheWay,
  EISDIR: "this is a folder, but a file is needed. Rename that folder, or work in another one.",
};

/** The file, its problem and what to do; `null` for errors of other kinds. */
export function explainFileError(error: unknown): string | null {
  if (!(error instanceof Error && "syscall" in error)) return null;
  const code = errorCode(error);
  const path = "dest" in error ? error.dest : "path" in error ? error.path : null;
  if (code === "EMFILE" || code === "ENFILE") return "Too many files are open. Raise ulimit -n, or end other programs.";
  // A write to an open file has no path. Neither have errors of sockets and signals, which share some of the codes.
  if (typeof path !== "string")
    return problems[code] === noSpace ? `A file cannot be written: ${noSpace} ${temporaryAdvice()}` : null;
  if (error.syscall === "mkdtemp") {
    return `The temporary folder ${path} cannot be created (${code}). Set TMPDIR to a folder that you can write to.`;
  }
  const problem = error.syscall === "mkdir" && code === "EEXIST" ? fileInTheWay : problems[code];
  if (problem === noSpace && path.startsWith(tmpdir())) return `${path}: ${problem} ${temporaryAdvice()}`;
  return problem === undefined ? null : `${path}: ${problem}`;
}

function temporaryAdvice(): string {
  return `Temporary files are in ${tmpdir()}, unless TMPDIR names another folder.`;
}

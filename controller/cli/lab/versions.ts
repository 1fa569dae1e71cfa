/** `adrift lab --versions` and `--restore`: the earlier versions of a lab's code. */

import { relative } from "node:path";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import type { CodeFile } from "../../course/work/code-file.ts";
import { describeVersion, onDisk } from "../../course/work/versions.ts";

/** Lists the versions with their files, oldest first. */
export function listVersions({ out, folder }: Shell, code: CodeFile): ExitStatus {
  code.noteChange();
  const { versions } = code;
  for (const version of versions) {
    out.write(
      `${String(version.number).padStart(3)}  ${describeVersion(version)}\n     ${relative(folder, version.path)}\n`,
    );
  }
  if (versions.length === 0) out.write(`${relative(folder, code.path)} has no earlier version yet.\n`);
  else out.write("\nTo go back to one, replace --versions with --restore and its number.\n");
  return exitStatus.done;
}

/** @throws {UserError} if there is no version with this number */
export function restoreVersion({ out, folder }: Shell, code: CodeFile, number: number): ExitStatus {
  const file = relative(folder, code.path);
  const version = code.versions.find((each) => each.number === number);
  if (version === undefined) throw new UserError(`${file} has no version ${number}. --versions lists those it has.`);
  code.replace({ source: version.source, author: onDisk, serial: 0 }, "restore");
  out.write(`${file} is back at version ${number}. Any work that this replaced is kept as a version.\n`);
  return exitStatus.done;
}

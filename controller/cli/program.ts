/** How a command ends: with an exit status, and with errors written for the user. */

import { CommanderError } from "commander";
import { DataFolderError } from "../../device/board/disk/data-folder-error.ts";
import { TextFileError } from "../../device/board/text-file.ts";
import { BrokerError } from "../../device/broker/broker.ts";
import { errorCode, stackOf } from "../../device/errors.ts";
import { KeysError } from "../../device/mqtt/read-keys.ts";
import { printable } from "../../device/printable.ts";
import { YamlFileError } from "../../hardware/yaml-file-error.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../base/shell.ts";
import { version } from "../base/version.ts";
import { HistoryError } from "../check/history/history.ts";
import { withoutPasswords } from "../tester/programs/outside/passwords.ts";
import { explainFileError } from "./file-error.ts";

/** Awaits a command; the program then ends with its exit status: an `ExitStatus`, or that of a program which it ran. */
export type ExitWith = (command: Promise<number>) => Promise<void>;

/** Writes what went wrong and what to do about it. */
export function explain(error: unknown, shell: Shell): ExitStatus {
  if (error instanceof CommanderError) return error.exitCode === 0 ? exitStatus.done : exitStatus.usage;
  if (error instanceof UserError || isLibraryError(error)) {
    shell.err.write(`${error.message}\n`);
    return exitStatus[error instanceof UserError ? error.kind : "usage"];
  }
  const fileProblem = explainFileError(error);
  if (fileProblem !== null) {
    shell.err.write(`${printable(fileProblem)}\n`);
    return exitStatus.usage;
  }
  if (/^ERR_\w+_TYPESCRIPT_SYNTAX$/.test(errorCode(error))) {
    // In a checkout, learners edit the sources. The stack starts with the place and the line.
    shell.err.write(`${stackOf(error).split("\n    at ")[0]}\n`);
    return exitStatus.fault;
  }
  shell.err.write(
    `This is an error in Adrift, not in your input. Please report it with these lines:\n\n` +
      `  ${withoutPasswords(shell.commandLine)}\n  adrift ${version}, Node ${process.version}, ${process.platform} ${process.arch}\n` +
      `${stackOf(error).replaceAll(/^/gm, "  ")}\n\nThe same command with the same seed reproduces it.\n`,
  );
  return exitStatus.fault;
}

/** Wrong arguments or files, found by libraries that cannot import `UserError`. */
function isLibraryError(error: unknown): error is Error {
  return [BrokerError, DataFolderError, TextFileError, HistoryError, KeysError, YamlFileError].some(
    (kind) => error instanceof kind,
  );
}

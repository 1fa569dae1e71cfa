/** What the programs of this project share: options read by commander, an exit status, and errors written for the user. */

import { Command, CommanderError } from "commander";
import { DataFolderError } from "../../device/board/disk/data-folder-error.ts";
import { FileTooLargeError } from "../../device/board/text-file.ts";
import { BrokerError } from "../../device/broker/broker.ts";
import { stackOf } from "../../device/errors.ts";
import { KeysError } from "../../device/mqtt/read-keys.ts";
import { printable } from "../../device/printable.ts";
import { YamlFileError } from "../../hardware/yaml-file-error.ts";
import { HistoryError } from "../check/history/history.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../shell.ts";
import { version } from "../version.ts";
import { explainFileError } from "./file-error.ts";
import { respellArguments } from "./respell-arguments.ts";

/** Awaits a command; the program then ends with its exit status: an `ExitStatus`, or that of a program which it ran. */
export type ExitWith = (command: Promise<number>) => Promise<void>;

/** A program that writes to a shell. */
export type Program = {
  /** Commands and options are added here. */
  readonly command: Command;
  readonly exitWith: ExitWith;
  /** Runs the command that the arguments name. Never throws. */
  execute(args: readonly string[]): Promise<number>;
};

/** A program without commands and options. */
export function createProgram(name: string, shell: Shell): Program {
  let status: number = exitStatus.done;
  const command = new Command(name)
    .configureOutput({ writeOut: (text) => shell.out.write(text), writeErr: (text) => shell.err.write(text) })
    .configureHelp({ showGlobalOptions: false })
    .exitOverride();
  return {
    command,
    async exitWith(ended) {
      status = await ended;
    },
    async execute(args) {
      try {
        await command.parseAsync(respellArguments(command, args), { from: "user" });
        return status;
      } catch (error) {
        return explain(error, shell);
      }
    },
  };
}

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
  shell.err.write(
    `This is an error in Adrift, not in your input. Please report it with these lines:\n\n` +
      `  ${shell.commandLine}\n  adrift ${version}, Node ${process.version}, ${process.platform} ${process.arch}\n` +
      `${stackOf(error).replaceAll(/^/gm, "  ")}\n\nThe same command with the same seed reproduces it.\n`,
  );
  return exitStatus.fault;
}

/** Wrong arguments or files, found by libraries that cannot import `UserError`. */
function isLibraryError(error: unknown): error is Error {
  return [BrokerError, DataFolderError, FileTooLargeError, HistoryError, KeysError, YamlFileError].some(
    (kind) => error instanceof kind,
  );
}

/** The commands that save a cluster's data, and found a new cluster from it. */

import { type Command, Option } from "commander";
import type { Shell } from "../../base/shell.ts";
import type { RestoreOptions } from "../../bench/setup/restore/find-site.ts";
import { addOptions as addClientOptions } from "../client/commands.ts";
import { folderOption, namesOption, repeatedOption } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { BackupOptions } from "./backup.ts";
import { tokenOption } from "./token-option.ts";

/** Adds these commands to the program. */
export function addBackupCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  addClientOptions(program.command("backup"), "controller")
    .description("write the data of all services to one file, while the cluster runs")
    .argument("<file>", "the file to create")
    .option("--partial", "leave out the records whose boards are unavailable, instead of failing")
    .action((file: string, options: BackupOptions) =>
      exitWith(import("./backup.ts").then(({ backup }) => backup(shell, file, options))),
    );

  addRestoreOptions(program.command("restore"))
    .description("found a new cluster from a backup, and set the boards' present data aside")
    .argument("[backup...]", "a backup's file, copies of data folders, or a folder that contains such copies")
    .option("--partial", "restore the intact records of a damaged file, instead of failing")
    .action((paths: readonly string[], options: RestoreOptions) =>
      exitWith(import("../../bench/setup/restore/restore.ts").then(({ restore }) => restore(shell, paths, options))),
    );

  addRestoreOptions(program.command("recover"))
    .description("continue from the boards that are left, when a majority has lost its data for good")
    .argument("[folders...]", "copies of the data folders of survivors on other machines")
    .action((paths: readonly string[], options: RestoreOptions) =>
      exitWith(import("../../bench/setup/restore/recover.ts").then(({ recover }) => recover(shell, paths, options))),
    );
}

function addRestoreOptions(command: Command): Command {
  return command
    .option("--data <folder>", "the boards' folder of adrift up, which must be stopped", folderOption)
    .option("--bench <file>", "the rack's file, with its keys beside it; with --data, the bench of adrift up")
    .addOption(
      new Option("--config <file>", "the board.yaml of a stopped board on this machine; may be repeated")
        .argParser(repeatedOption)
        .conflicts(["data", "bench"]),
    )
    .addOption(
      new Option("--without <board>", "a board that is off or has an empty card, and may join later; may be repeated")
        .argParser(namesOption)
        .conflicts("data"),
    )
    .option("--from <board>", "if the cards belong to several clusters, continue that of this board's card")
    .option("--above <token>", "a fencing token or zxid that all new ones must exceed", tokenOption)
    .option("--abandon", "give up an interrupted restore or recovery, and keep the data from before it")
    .option("--dry-run", "print what would be done, and change no data")
    .option("--yes", "do not ask for confirmation");
}

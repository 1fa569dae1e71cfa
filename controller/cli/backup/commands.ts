/** The commands that save a cluster's data, and bootstrap a new cluster from it. */

import { type Command, Option } from "commander";
import { plainWord } from "../../../device/spelling/words.ts";
import type { Shell } from "../../base/shell.ts";
import type { RestoreOptions } from "../../bench/setup/restore/find-site.ts";
import { addOptions as addClientOptions } from "../client/commands.ts";
import { folderOption, invalidValue, namesOption, repeatedOption } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { BackupOptions } from "./backup.ts";

/** Adds these commands to the program. */
export function addBackupCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  addClientOptions(program.command("backup"), "controller")
    .description("back up all services to one file while the cluster keeps running")
    .argument("<file>", "the file to create")
    .option("--partial", "leave out the records whose boards are unavailable, instead of failing")
    .action((file: string, options: BackupOptions) =>
      exitWith(import("./backup.ts").then(({ backup }) => backup(shell, file, options))),
    );

  addRestoreOptions(program.command("restore"))
    .description("bootstrap a new cluster from a backup, and move the current data aside")
    .argument("[backup...]", "a backup file, copies of data directories, or a folder that contains such copies")
    .option("--partial", "restore the intact records of a damaged file, instead of failing")
    .action((paths: readonly string[], options: RestoreOptions) =>
      exitWith(import("../../bench/setup/restore/restore.ts").then(({ restore }) => restore(shell, paths, options))),
    );

  addRestoreOptions(program.command("recover"))
    .description("bootstrap a new cluster from the surviving boards, after a majority has permanently lost its data")
    .argument("[folders...]", "data directories copied from surviving boards on other machines")
    .action((paths: readonly string[], options: RestoreOptions) =>
      exitWith(import("../../bench/setup/restore/recover.ts").then(({ recover }) => recover(shell, paths, options))),
    );
}

function addRestoreOptions(command: Command): Command {
  return command
    .option("--data <folder>", "the --data directory of a local cluster; stop adrift up first", folderOption)
    .option(
      "--bench <file>",
      "the rack's bench file, with its keys beside it (default: ./bench.yaml); with --data, the same value as for adrift up",
    )
    .addOption(
      new Option("--config <file>", "the board.yaml of a stopped board on this machine; may be repeated")
        .argParser(repeatedOption)
        .conflicts(["data", "bench"]),
    )
    .addOption(
      new Option("--without <board>", "a board that is off or has no data, and may join later; may be repeated")
        .argParser(namesOption)
        .conflicts("data"),
    )
    .option("--from <board>", "continue this board's cluster, even if it was replaced or other boards hold another one")
    .option("--above <token>", "a fencing token or zxid that all new ones must exceed", tokenOption)
    .option("--abandon", "abort an interrupted restore or recovery, and keep the previous data")
    .option("--dry-run", "print what would be done, and change no data")
    .option("--yes", "do not ask for confirmation");
}

/** Accepts a zxid in decimal, in ZooKeeper's hexadecimal, or as a fence `PATH@ZXID`. Of several, the highest counts. */
function tokenOption(text: string, previous = 0): number {
  const digits = plainWord(text.trim().replace(/^\/.*@/s, ""));
  const token = /^(\d+|0x[\da-f]+)$/.test(digits) ? Number(digits) : Number.NaN;
  if (Number.isSafeInteger(token)) return Math.max(token, previous);
  throw invalidValue(
    `It must be a fencing token or zxid up to ${Number.MAX_SAFE_INTEGER}, such as 196608 or 0x30000, or the value of $ADRIFT_FENCE.`,
    text,
  );
}

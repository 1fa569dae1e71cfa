/** The commands that prepare a rack's hardware: the boards' cards, and the microcontroller of relays. */

import type { Command } from "commander";
import type { Shell } from "../../base/shell.ts";
import type { FlashOptions } from "../../bench/setup/cards/flash-plan.ts";
import { namesOption } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { AdoptOptions } from "./adopt.ts";
import type { FlashRelayOptions } from "./flash-relay.ts";

/** Adds these commands to the program. */
export function addCardCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  const flashCommand = program
    .command("flash")
    .description("write an SD card for each board, with the operating system, configuration and keys")
    .argument("<boards...>", "the boards whose cards to write", namesOption)
    .option("--image <file>", "Raspberry Pi OS Lite (.img or .img.xz); without it, the card keeps its operating system")
    .option("--drive <drive...>", "the drives to write, in the order of the boards: --drive /dev/sdb --drive /dev/sdc")
    .option("--out <file...>", "write image files instead of drives, in the order of the boards")
    .option("--bench <bench>", "the bench file, beside the keys/ that adrift init created", "bench.yaml")
    .option("--node <file>", "Node for the boards (node-v…-linux-arm64.tar.xz), instead of a download")
    .option(
      "--ssh-key <file>",
      "the public key of a user who may log in (default: ~/.ssh/id_ed25519.pub, if it exists)",
    )
    .option("--join", "for cards that were written before: join the existing cluster")
    .option("--found", "for cards that were written before: bootstrap a new, empty cluster")
    .option("--yes", "do not ask for confirmation")
    .option("--erase-disk", "accept a drive that does not look like an SD card, such as a USB disk")
    .option("--dry-run", "print what would be done, and change nothing")
    .action((boards: string[], options: FlashOptions) =>
      exitWith(import("./flash.ts").then(({ flash }) => flash(shell, boards, options))),
    );

  program
    .command("adopt")
    .description("install Adrift on running Raspberry Pis over SSH; repeat it to add, move or replace boards")
    .argument("<logins...>", "SSH destinations, such as pi@one.local")
    .option("--bench <file>", "the bench file, created if missing", "bench.yaml")
    .option("--node <file>", "Node for the boards (node-v…-linux-arm64.tar.xz), instead of a download")
    .option("--join", "join an existing cluster that was set up from another folder")
    .option("--found", "for boards that have all lost their data: bootstrap a new, empty cluster")
    .option("--replace", "let new machines take the places of the members that do not answer")
    .option("--new-keys", "for lost or leaked keys: replace all keys of the cluster, and keep its data")
    .option("--set-aside", "adopt a machine without its data, if that is a copy, another cluster's or unreadable")
    .option("--remove", "drain and remove these members, uninstall Adrift, and keep the data")
    .option("--keep-members", "with --remove: only uninstall, without a membership change")
    .option(
      "--sudo-password-stdin",
      "read the sudo password from standard input: one line for all machines, or one for each",
    )
    .option("--yes", "do not ask for confirmation")
    .option("--dry-run", "print what would be done, and change nothing")
    .action((logins: string[], options: AdoptOptions) =>
      exitWith(import("./adopt.ts").then(({ adopt }) => adopt(shell, logins, options))),
    );

  flashCommand
    .command("relay")
    .description("write the relay firmware to a microcontroller")
    .requiredOption("--port <port>", "the microcontroller's serial port, such as /dev/ttyACM0")
    .option("--yes", "do not ask for confirmation")
    .option("--dry-run", "print what would be done, and change nothing")
    .option("--json", "print the result as JSON")
    // Commander assigns options that "flash" has too to that command, so this reads the options of both.
    .action((_options: unknown, command: Command) =>
      exitWith(
        import("./flash-relay.ts").then(({ flashRelay }) =>
          flashRelay(shell, command.optsWithGlobals<FlashRelayOptions>()),
        ),
      ),
    );
}

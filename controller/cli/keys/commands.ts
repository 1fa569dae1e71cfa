/** The command that creates a bench's folder. */

import type { Command } from "commander";
import type { Shell } from "../../base/shell.ts";
import { folderOption, wholeNumber } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { InitOptions } from "./init.ts";

/** How long new certificates are valid by default. */
export const certificateDays = 825;

/** Adds the command to the program. */
export function addKeyCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  program
    .command("init")
    .description("create a folder with a bench.yaml, and TLS keys and certificates for all boards, brokers and clients")
    .argument("[dir]", "the folder, created if missing", ".")
    .option("--bench <bench>", "a bench.yaml to copy, or the name of a built-in bench (default: five-boards)")
    .option("--keys <dir>", "only create missing keys in this directory, without copying the bench file", folderOption)
    .option("--client <name...>", "clients that get a key (default for a new key directory: client)")
    .option("--host <host...>", "additional host names or IP addresses for board and broker certificates")
    .option("--days <days>", "how long new certificates are valid", wholeNumber(1, 3_650, "days"), certificateDays)
    .option("--json", "print the result as JSON")
    .action((given: string, options: InitOptions) =>
      exitWith(import("./init.ts").then(({ init }) => init(shell, given, options))),
    );
}

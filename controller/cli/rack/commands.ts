/** The commands for the boards of a rack. */

import { type Command, Option } from "commander";
import type { Shell } from "../../base/shell.ts";
import { addOptions as addClientOptions } from "../client/commands.ts";
import { durationOption } from "../client/options.ts";
import { nameOption, namesOption } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { DeployOptions } from "./deploy.ts";
import type { DoctorOptions } from "./doctor.ts";
import type { IdentifyOptions } from "./identify.ts";

const defaultBlinkMs = 10_000;

/** Adds these commands to the program. */
export function addRackCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  addClientOptions(program.command("identify"))
    .description("blink a board's LED, so that you can find it in the rack")
    .argument("<board>", "a board of the rack", nameOption)
    .addOption(
      new Option("--for <time>", "how long the LED blinks").argParser(durationOption).default(defaultBlinkMs, "10s"),
    )
    .action((board: string, options: IdentifyOptions) =>
      exitWith(import("./identify.ts").then((module) => module.identify(shell, board, options))),
    );

  program
    .command("deploy")
    .description("perform a rolling update: one board at a time, so that the cluster keeps its quorum")
    .argument("[boards...]", "the boards to update (default: all)", namesOption)
    .option("--bench <file>", "the rack's bench file, with its keys beside it", "bench.yaml")
    .option("--bundle <file>", "the program to install (default: from this version of Adrift)")
    .option("--node <file>", "an archive of Node 26 for boards that lack it (default: download it)")
    .option("--dry-run", "print what would be done, and change nothing")
    .option("--yes", "do not ask for confirmation")
    .option("--json", "print the result as JSON")
    .action((boards: readonly string[], options: DeployOptions) =>
      exitWith(import("./deploy.ts").then(({ deployToRack }) => deployToRack(shell, boards, options))),
    );

  program
    .command("doctor")
    .description("diagnose this machine and a rack, and suggest fixes")
    .option(
      "--bench <file>",
      "the rack's bench file (default: ./bench.yaml if it exists; otherwise only this machine is checked)",
    )
    .option("--try-cut", "cut one cable for 5 s on each PoE switch, to see whether the board loses its power")
    .option(
      "--report <file>",
      "also write versions, the bench, findings and logs to a file, without keys or stored values",
    )
    .option("--json", "print the result as JSON")
    .action((options: DoctorOptions) => exitWith(import("./doctor.ts").then(({ doctor }) => doctor(shell, options))));
}

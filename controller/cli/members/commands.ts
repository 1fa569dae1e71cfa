/** Declares `adrift members`. */

import { Argument, type Command, Option } from "commander";
import type { Shell } from "../../base/shell.ts";
import { addOptions } from "../client/commands.ts";
import { durationOption } from "../client/options.ts";
import { namesOption } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { MembersAction, MembersOptions } from "./members.ts";

/** Adds the command to the program. */
export function addMembersCommand(program: Command, shell: Shell, exitWith: ExitWith): void {
  const wait = new Option("--wait <duration>", "give up if a membership change makes no progress for this long");
  addOptions(program.command("members"), "controller for a change, otherwise client")
    .description("list, add or remove cluster members. With TLS, a membership change needs the controller key")
    .addArgument(new Argument("[action]", "what to do").choices(["list", "add", "remove"]).default("list"))
    .argument("[boards...]", "the boards to add or remove", namesOption)
    .addOption(wait.argParser(durationOption).default(120_000, "2m"))
    .option("--dry-run", "print the plan, and change nothing")
    .option("--yes", "do not ask for confirmation")
    .action((action: MembersAction, boards: readonly string[], options: MembersOptions) =>
      exitWith(import("./members.ts").then(({ members }) => members(shell, action, boards, options))),
    );
}

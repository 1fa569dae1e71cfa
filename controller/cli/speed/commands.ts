/** The command that measures speed. */

import { type Command, Option } from "commander";
import type { Shell } from "../../base/shell.ts";
import { layouts, partNames, peerNames } from "../../benchmark/choices.ts";
import { amountOf, countOption, invalidValue } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { BenchOptions } from "./bench.ts";

/** Adds the command to the program. */
export function addSpeedCommand(program: Command, shell: Shell, exitWith: ExitWith): void {
  program
    .command("bench")
    .description("measure the speed of three boards as processes of this machine, alone or beside another system")
    .addOption(new Option("--vs <peer>", "also measure this system, in alternating rounds").choices(peerNames))
    .addOption(new Option("--layout <layout...>", "the layouts of brokers (default: one-broker)").choices(layouts))
    .option("--all-layouts", "without --layout: measure every layout")
    .option("--seconds <seconds>", "length of each round of load", secondsOption, 5)
    .option("--warm-up <seconds>", "length of each load's warm-up (default: two rounds, at most 10)", secondsOption)
    .option("--rounds <count>", "number of rounds of each load", countOption, 3)
    .option("--faults <count>", "how often the leader is lost, for each kind of fault", countOption, 20)
    .addOption(new Option("--only <part...>", "measure only these parts").choices(partNames))
    .option("--check", "record the clients' operations, and check them")
    .option("--json", "print one JSON document and nothing else")
    .action((options: BenchOptions) => exitWith(import("./bench.ts").then(({ bench }) => bench(shell, options))));
}

function secondsOption(text: string): number {
  const seconds = amountOf(text, "s");
  if (Number.isFinite(seconds) && seconds > 0) return seconds;
  throw invalidValue("It must be a number of seconds above 0, such as 5 or 0.5.", text);
}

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
    .description("benchmark a local cluster of three boards, optionally against another system")
    .addOption(new Option("--vs <peer>", "also measure this system, in alternating rounds").choices(peerNames))
    .addOption(
      new Option("--layout <layout...>", "the broker layouts to measure (default: one-broker)").choices(layouts),
    )
    .option("--all-layouts", "without --layout: measure every layout")
    .option("--seconds <seconds>", "the duration of each round", secondsOption, 5)
    .option(
      "--warm-up <seconds>",
      "the warm-up time for each workload (default: two rounds, at most 10)",
      secondsOption,
    )
    .option("--rounds <count>", "the number of rounds for each workload", countOption, 3)
    .option("--faults <count>", "the number of failovers to measure for each kind of fault", countOption, 20)
    .addOption(new Option("--only <part...>", "measure only these parts").choices(partNames))
    .option("--check", "record the client history, and check it")
    .option("--json", "print the result as JSON")
    .action((options: BenchOptions) => exitWith(import("./bench.ts").then(({ bench }) => bench(shell, options))));
}

function secondsOption(text: string): number {
  const seconds = amountOf(text, "s");
  if (Number.isFinite(seconds) && seconds > 0) return seconds;
  throw invalidValue("It must be a number of seconds above 0, such as 5 or 0.5.", text);
}

/** The command that plans cuts without making them. */

import type { Command } from "commander";
import { adrift } from "../../base/invocation.ts";
import type { Shell } from "../../base/shell.ts";
import { benchHere } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { PlanOptions } from "./plan.ts";

/** Adds the command to the program. */
export function addPlanCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  program
    .command("plan")
    .description("print which cables must be cut to separate boards, and with which cutters, without cutting")
    .argument("[groups...]", "separate boards with commas and groups with a bar: 'pi-1,pi-2 | pi-3,pi-4,pi-5'")
    .option(...benchHere)
    .option("--isolate <boards>", "separate these boards from all others")
    .option("--from <boards>", "with --to: drop only messages from these boards")
    .option("--to <boards>", "with --from: drop only messages to these boards")
    .option("--cut <cables>", "print the effect of cutting these cables")
    .option("--json", "print the result as JSON")
    .addHelpText("after", examples)
    .action((groups: string[], options: PlanOptions) =>
      exitWith(import("./plan.ts").then(({ planCuts }) => planCuts(shell, groups, options))),
    );
}

const examples = `
Choose one:
  ${adrift} plan 'pi-1,pi-2 | pi-3,pi-4,pi-5' --bench two-switches  split into two groups
  ${adrift} plan --isolate pi-3                                     separate pi-3 from all
  ${adrift} plan --from pi-1 --to pi-2                              one way, with the broker cutter
  ${adrift} plan --cut pi-3,trunk --bench two-switches              show what stays connected

Exit status: 0 possible, 1 impossible (with suggestions), 64 wrong arguments or files.`;

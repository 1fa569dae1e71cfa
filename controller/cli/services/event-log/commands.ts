/** Declares `adrift topics`, with its help. */

import { Argument, type Command, InvalidArgumentError } from "commander";
import { adrift } from "../../../base/invocation.ts";
import type { Shell } from "../../../base/shell.ts";
import { splitAddress } from "../../../bench/cluster/access.ts";
import type { Address } from "../../../bench/running/event-log/ports.ts";
import { addOptions } from "../../client/commands.ts";
import { repeatedOption, wholeNumber } from "../../options.ts";
import type { ExitWith } from "../../program.ts";
import { type Action, actionNames, type TopicsOptions } from "./options.ts";

/** The cluster checks its own, lower limits. This one is that of the fields in a request. */
const amountOption = wholeNumber(1, 32_767);

/** Adds the command to the program. */
export function addTopicsCommand(program: Command, shell: Shell, exitWith: ExitWith): void {
  const command = program
    .command("topics")
    .description("list, create, describe or delete Kafka topics, or show consumer groups and their lag")
    .addArgument(new Argument("[action]", "what to do").choices(actionNames).default("list"))
    .argument("[name]", "the topic; for lag, the consumer group")
    .option(
      "--partitions <count>",
      "for create: the number of partitions (default: the bench's setting, or 1)",
      amountOption,
    )
    .option(
      "--replicas <count>",
      "for create: the replication factor (default: the bench's setting, or 3)",
      amountOption,
    )
    .option("--config <setting>", "for create: a Kafka topic setting as NAME=VALUE; may be repeated", repeatedOption)
    .option(
      "--address <address>",
      "with --broker: a board's HOST:PORT for Kafka clients; may be repeated",
      addressOption,
    );
  addOptions(command)
    .addHelpText("after", examples)
    .showHelpAfterError(examples)
    .action((action: Action, name: string | undefined, options: TopicsOptions) =>
      exitWith(import("./topics.ts").then(({ topics }) => topics(shell, action, name, options))),
    );
}

function addressOption(text: string, earlier: readonly Address[] = []): readonly Address[] {
  const { host, port = 0 } = splitAddress(text);
  if (port >= 1 && port <= 65_535) return [...earlier, { host, port }];
  throw new InvalidArgumentError("It must be HOST:PORT, such as 127.0.0.1:9092.");
}

const examples = `
Examples:
  ${adrift} topics create orders --partitions 3 --replicas 3 --config retention.ms=3600000
  ${adrift} topics describe orders    each partition's leader, replicas and offsets; the settings
  ${adrift} topics groups             the consumer groups
  ${adrift} topics lag billing        how many records this group has yet to commit`;

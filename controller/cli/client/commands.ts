/** The commands for a running cluster: operations on keys, and the status of its boards. */

import { Argument, type Command, Option } from "commander";
import type { Shell } from "../../base/shell.ts";
import type { HoldOptions } from "../../bench/running/hold.ts";
import { repeatedOption, wholeOption } from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { TypedOperation } from "./operate.ts";
import { type ClientOptions, durationOption, fenceOption } from "./options.ts";
import type { TreeOptions } from "./tree.ts";

/** Adds these commands to the program. */
export function addClientCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  const operate = (typed: TypedOperation, options: ClientOptions): Promise<void> =>
    exitWith(import("./operate.ts").then((module) => module.operate(shell, typed, options)));

  addOptions(program.command("get"))
    .description("read a key from a running cluster")
    .argument("<key>")
    .addOption(
      new Option("--lease", "use a lease read, which relies on the leader's clock instead of a quorum").conflicts(
        "stale",
      ),
    )
    .option("--stale", "accept a stale value from any board")
    .action((key: string, options: ClientOptions & { lease?: true; stale?: true }) =>
      operate({ op: "read", key, mode: options.stale ? "stale" : options.lease ? "lease" : "linearizable" }, options),
    );

  addTextOption(addWriteOptions(program.command("put")))
    .description("write a value under a key")
    .argument("<key>")
    .argument("<value>", "JSON; anything else is stored as a string")
    .action((key: string, value: string, options: ClientOptions) => operate({ op: "write", key, value }, options));

  addTextOption(addWriteOptions(program.command("cas")))
    .description("compare and swap: write NEXT if the value is EXPECTED")
    .argument("<key>")
    .argument("<expected>", "JSON; null for an absent key")
    .argument("<next>", "JSON; anything else is stored as a string")
    .action((key: string, expected: string, next: string, options: ClientOptions) =>
      operate({ op: "cas", key, expected, next }, options),
    );

  addWriteOptions(program.command("append"))
    .description("append to the string under a key")
    .argument("<key>")
    .argument("<text>")
    .action((key: string, text: string, options: ClientOptions) => operate({ op: "append", key, text }, options));

  addWriteOptions(program.command("add"))
    .description("add to the number under a key, and print the sum")
    .argument("<key>")
    .argument("<number>")
    .action((key: string, number: string, options: ClientOptions) => operate({ op: "add", key, number }, options));

  addWriteOptions(program.command("delete"))
    .description("delete a key")
    .argument("<key>")
    .action((key: string, options: ClientOptions) => operate({ op: "delete", key }, options));

  addOptions(program.command("status"))
    .description("show each board's role and health, and how many failures the cluster can survive")
    .action((options: ClientOptions) =>
      exitWith(import("./status.ts").then((module) => module.status(shell, options))),
    );

  addOptions(program.command("watch"))
    .description("show the status of the boards live, until q or Ctrl-C")
    .action((options: ClientOptions) => exitWith(import("./watch.ts").then((module) => module.watch(shell, options))));

  for (const [kind, purpose] of [
    ["lock", "while holding a lock"],
    ["elect", "on one machine at a time"],
  ] as const) {
    addHoldOptions(program.command(kind))
      .description(`run a command ${purpose}: adrift ${kind} NAME -- COMMAND`)
      .action((name: string, command: readonly string[], options: HoldOptions) =>
        exitWith(
          import("../../bench/running/hold.ts").then(({ hold }) => hold(shell, { kind, name, command }, options)),
        ),
      );
  }

  addOptions(program.command("tree"))
    .description("read, set, delete or watch ZooKeeper nodes (znodes)")
    .addArgument(new Argument("<action>", "what to do").choices(["ls", "get", "set", "delete", "watch"]))
    .argument("[path]", "the node", "/")
    .argument("[data]", "for set: the node's new data")
    .option("--recursive", "for delete: also delete all nodes below the path")
    .option("--after <zxid>", "for watch: start after this transaction id", wholeOption)
    .action((action: string, path: string, data: string | undefined, options: TreeOptions) =>
      exitWith(import("./tree.ts").then(({ tree }) => tree(shell, { action, path, data }, options))),
    );
}

/** Adds the options that all commands for a running cluster share. */
export function addOptions(command: Command, keyName?: string): Command {
  return addConnectionOptions(command, keyName).option("--json", "print the result as JSON");
}

function addConnectionOptions(command: Command, keyName = "client"): Command {
  return command
    .addOption(
      new Option("--broker <url>", "a broker, such as mqtt://127.0.0.1:1883; may be repeated")
        .argParser(repeatedOption)
        .default([], "the brokers of the cluster that runs in this folder"),
    )
    .option("--cluster <name>", "with --broker: the cluster name")
    .option(
      "--bench <file>",
      "use the brokers in this rack's bench.yaml, and the keys beside it (default: ./bench.yaml, unless a local bench runs here)",
    )
    .option("--keys <folder>", "the key directory that adrift init created")
    .option("--as <name>", `the identity to connect as (default: ${keyName})`)
    .addOption(
      new Option("--timeout <duration>", "how long to wait for a connection or an answer, such as 500ms or 5s")
        .argParser(durationOption)
        .default(5_000, "5s"),
    );
}

function addWriteOptions(command: Command): Command {
  const fence = new Option("--fence <fence>", 'write only if this lock is still held. Pass "$ADRIFT_FENCE"');
  return addOptions(command).addOption(fence.argParser(fenceOption));
}

function addHoldOptions(command: Command): Command {
  const session = new Option(
    "--session <duration>",
    "the session timeout, after which an unreachable client loses the lock, at least 1s",
  );
  return addConnectionOptions(command)
    .argument("<name>", "the name of the lock or election, or its path in the ZooKeeper tree")
    .argument("<command...>", "the command and its arguments, after --")
    .addOption(session.argParser(durationOption).default(10_000, "10s"));
}

function addTextOption(command: Command): Command {
  return command.option("--text", "treat values as strings, even if they are valid JSON");
}

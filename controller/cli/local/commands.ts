/** The commands that run boards and brokers on this machine, and cut cables there or on a rack. */

import { type Command, Option } from "commander";
import type { Shell } from "../../base/shell.ts";
import {
  benchHere,
  folderOption,
  leaseOption,
  nameOption,
  namesOption,
  portOption,
  replicationOption,
  wholeNumber,
} from "../options.ts";
import type { ExitWith } from "../program.ts";
import type { BrokerOptions } from "./broker.ts";
import type { CutOptions, HealOptions, PartitionOptions } from "./faults.ts";
import { protocolOptions, protocolsAdvice } from "./protocol-options.ts";
import type { UpOptions } from "./up.ts";

const defaultLeaseMs = 60_000;
const defaultPort = 1_883;
const json = ["--json", "print the result as JSON"] as const;
const rack = ["--bench <file>", "a rack's bench file (default: ./bench.yaml, unless a local bench runs here)"] as const;

/** The option for the duration of a cut. */
function leaseFor(): Option {
  return new Option("--for <time>", "how long the cut lasts").argParser(leaseOption).default(defaultLeaseMs, "60s");
}

/** Adds these commands to the program. */
export function addLocalCommands(program: Command, shell: Shell, exitWith: ExitWith): void {
  const upCommand = program
    .command("up")
    .description("run a cluster as local processes, until Ctrl-C")
    .option(...benchHere)
    .option("--data <dir>", "keep data and logs in this directory across restarts", folderOption)
    .option(
      "--rejoin <boards...>",
      "with --data: move these boards' data aside, and resync them from the cluster",
      namesOption,
    )
    .option(
      "--port <port>",
      "the first broker's port. If it is taken, the next free one is used",
      portOption,
      defaultPort,
    )
    .option("--keys <dir>", "enable mutual TLS with the keys in this directory")
    .option(
      "--quota <megabytes>",
      "the maximum size of each board's state (default: the bench's setting, or about a sixth of the memory)",
      wholeNumber(1, 1_000_000, "MB"),
    )
    .addOption(replicationOption("the bench's setting, or else push"))
    .showHelpAfterError(protocolsAdvice)
    .action((options: UpOptions) => exitWith(import("./up.ts").then(({ up }) => up(shell, options))));
  for (const { name, setting, choices, description } of protocolOptions) {
    upCommand.addOption(new Option(`--${name} <${setting}>`, description).choices(choices));
  }

  program
    .command("cut")
    .description("cut cables of the local cluster or the rack of this folder")
    .argument(
      "<cables...>",
      "the cables to cut. A board, broker, switch or role (such as leader) stands for all its cables",
    )
    .addOption(leaseFor())
    .option("--from <end>", "cut one direction only: this end can receive, but not send")
    .option(...rack)
    .option(...json)
    .action((cables: string[], options: CutOptions) =>
      exitWith(import("./faults.ts").then(({ cut }) => cut(shell, cables, options))),
    );

  program
    .command("heal")
    .description("reconnect the named cables, or all cables")
    .argument("[cables...]", "the cables to heal. A board, broker or switch stands for all its cables")
    .option(...rack)
    .option(...json)
    .action((cables: string[], options: HealOptions) =>
      exitWith(import("./faults.ts").then(({ heal }) => heal(shell, cables, options))),
    );

  program
    .command("partition")
    .description("partition the network by cutting the cables between groups of boards")
    .argument("<groups...>", "separate boards with commas and groups with a bar: 'pi-1,pi-2 | pi-3,pi-4,pi-5'")
    .addOption(leaseFor())
    .option(...rack)
    .option(...json)
    .action((groups: string[], options: PartitionOptions) =>
      exitWith(import("./faults.ts").then(({ partition }) => partition(shell, groups, options))),
    );

  program
    .command("broker")
    .description("run an MQTT broker until Ctrl-C, or generate a Mosquitto configuration")
    .option(...benchHere)
    .option("--broker <name>", "the broker's name, if the bench has several", nameOption)
    .option("--host <address>", "the address to listen on. Anything other than loopback needs --keys", "127.0.0.1")
    .option("--port <port>", "the MQTT port (default: 1883, or 8883 with --keys)", portOption)
    .option("--websocket-port <port>", "also serve MQTT over WebSocket on this port, for browsers", portOption)
    .option("--keys <dir>", "enable mutual TLS with the keys in this directory")
    .option("--mosquitto", "generate a Mosquitto configuration instead of running a broker")
    .option("--print", "with --mosquitto: print the configuration (default)")
    .option("--write <dir>", "with --mosquitto: write the configuration and ACL into this folder", folderOption)
    .action((options: BrokerOptions) => exitWith(import("./broker.ts").then(({ broker }) => broker(shell, options))));
}

/** The command `adrift test`. */

import { type Command, Option } from "commander";
import type { Shell } from "../../base/shell.ts";
import { type BroadcastPromise, broadcastPromises } from "../../check/workloads/orders.ts";
import type { LatencyDistribution } from "../../programs/trial-types.ts";
import { workloadNames, workloadPromises } from "../../workload/names.ts";
import { stageNames } from "../../workload/stages/names.ts";
import { topologyNames } from "../../workload/topology.ts";
import { nodeFaultKinds } from "../../workload/trial-result.ts";
import { countOption, junitOption, repeatedOption, seedOption, wholeNumber } from "../options.ts";
import type { ExitWith } from "../program.ts";
import { addJepsenOptions } from "./jepsen-options.ts";
import {
  availabilityOption,
  consistencyOption,
  defaultsOfAllFaults,
  faultsOption,
  nodeCountMax,
  nodeNamesOption,
  numberFrom,
  oneOf,
  scheduleOption,
  type TestOptions,
} from "./options.ts";

const day = 86_400;
const distributions = ["constant", "uniform", "exponential"] as const satisfies readonly LatencyDistribution[];
/** A stage chooses its own requests and faults. */
const notInStages = [
  "bench",
  "concurrency",
  "timeLimit",
  "rate",
  "nemesis",
  "nemesisInterval",
  "spareMajority",
  "latency",
  "latencyDist",
  "availability",
  "network",
];

/** Adds `adrift test`. */
export function addTestCommand(program: Command, shell: Shell, exitWith: ExitWith): void {
  const command = program
    .command("test")
    .description("test your own nodes, in any language, with Maelstrom's protocol and options")
    .argument("[program...]", "after --: the command that runs a node; or a file with a program, see the guide")
    .option("-w, --workload <name>", "what clients do, see below", oneOf(workloadNames), "lin-kv")
    .option("--bin <file>", "the program that runs a node; arguments for it follow after --")
    .option(
      "--bench <bench>",
      "a bench to simulate, whose boards are the nodes (default: a cable between every two); or local, netns, rack:FILE",
    )
    .option("--node-count <number>", "how many nodes (default: 5)", wholeNumber(1, nodeCountMax))
    .option("--nodes <names>", "their names instead, such as n1,n2,n3", nodeNamesOption)
    .option("-n, --node <name>", "the name of one node; repeat it for each", repeatedOption)
    .option("--nodes-file <file>", "a file with the name of a node on each line")
    .option("--concurrency <number>", "how many clients, or for each node, as in 2n", "1n")
    .option("--time-limit <seconds>", "how long clients send requests", numberFrom(0.1, day, "s"), 10)
    .option("--rate <number>", "requests a second, of all clients together", numberFrom(0, 100_000, "/s"), 20)
    .option(
      "--nemesis <faults>",
      `${nodeFaultKinds.join(", ")}, or several with commas; or all, for 50 s of what a correct system with majorities must survive`,
      faultsOption,
      [],
    )
    .option(
      "--nemesis-interval <seconds>",
      "how long a fault lasts, and the pause after it (default: a quarter of the time limit, at most 10)",
      numberFrom(0.01, day, "s"),
    )
    .option("--spare-majority", "with --nemesis: always leave a majority running and connected")
    .option("--latency <ms>", "the mean travel time of messages between nodes", numberFrom(0, 100_000, "ms"), 0)
    .option("--latency-dist <name>", distributions.join(", "), oneOf(distributions), "constant")
    .option("--network", "let nodes use their boards' cables, to run real servers; on netns benches and racks")
    .option(
      "--memory-limit <MiB>",
      "with --network: the memory of a node and its server",
      wholeNumber(16, 1_000_000, "MiB"),
    )
    .option(
      "--start-limit <seconds>",
      "with --network: how long a node may take to answer init (default: 30)",
      numberFrom(1, day, "s"),
    )
    .option("--topology <name>", "the neighbours that broadcast suggests", oneOf(topologyNames), "grid")
    .option(
      "--availability <fraction>",
      "the fraction of requests that must succeed, from 0 to 1, or total",
      availabilityOption,
    )
    .option(
      "--consistency-models <name>",
      "for transactions: read-committed, snapshot-isolation, serializable and others (default: strict-serializable)",
      consistencyOption,
    )
    .option("--key-count <number>", "for transactions and kafka: keys in use at a time", countOption)
    .option("--max-txn-length <number>", "the most steps of a transaction", countOption, 4)
    .option(
      "--max-writes-per-key <number>",
      "for transactions: writes before another key replaces one",
      countOption,
      16,
    )
    .option(
      "--promise <name>",
      "for broadcast: link, best-effort, reliable, uniform, fifo, causal, total",
      oneOf(Object.keys(broadcastPromises) as BroadcastPromise[]),
    )
    .addOption(
      new Option("--stage <name>", `test your own Raft with aimed faults: ${stageNames.join(", ")}`)
        .argParser(oneOf(stageNames))
        .conflicts(notInStages),
    )
    .option("--schedule <steps>", "with --stage: run only these steps, as a failure prints them", scheduleOption)
    .option("--log-stderr", "print what nodes write to standard error")
    .option("--log-net-send", "print each message when it is sent")
    .option("--log-net-recv", "print each message when it is received")
    .option("--seed <number>", "the seed of the first run (default: 1)", seedOption)
    .option("--runs <number>", "run with this many seeds, until one fails", countOption, 1)
    .addOption(new Option("--test-count <number>", "the same as --runs").argParser(countOption).conflicts("runs"))
    .option("--real", "run in real time, also if the program could keep virtual time")
    .option("--json", "print one JSON document and nothing else")
    .addOption(junitOption())
    .addHelpText(
      "after",
      `\nWhat must hold:\n${workloadNames.map((name) => `  ${name.padEnd(17)}${workloadPromises[name]}`).join("\n")}`,
    );
  addJepsenOptions(command);
  const flags = command.options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat());
  command.action((words: readonly string[], given: TestOptions) => {
    const unset = Object.entries(defaultsOfAllFaults).filter(([name]) => command.getOptionValueSource(name) !== "cli");
    const options = given.nemesis.includes("all") ? { ...given, ...Object.fromEntries(unset) } : given;
    return exitWith(import("./test.ts").then(({ test }) => test(shell, words, options, flags)));
  });
}

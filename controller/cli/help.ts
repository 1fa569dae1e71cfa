/** The overview that `adrift --help` prints. The command reference has a page for each of its groups. */

import { type Command, Help } from "commander";
import { adrift } from "../base/invocation.ts";

/** Each summary fits on one line of 80 columns. */
const summariesByTask = {
  "Learn:": {
    demo: "watch a simulated cluster lose its leader and recover",
    lab: "follow the course, solve a lab, or grade a class",
    open: "open the course, a cluster or a stored run in the browser",
    panel: "cut cables with buttons on an Arduino",
  },
  "Run experiments:": {
    run: "run an experiment, simulated or on real boards",
    replay: "repeat a simulated run exactly",
  },
  "Test and measure:": {
    test: "test your own distributed program under faults",
    serve: "show the latest run in the browser, as Maelstrom does",
    check: "check a history for linearizability or another guarantee",
    fuzz: "search for bugs in Adrift with random simulations",
    bench: "benchmark throughput, latency and failover",
  },
  "Run a local cluster:": {
    up: "start a cluster on this machine",
    cut: "cut cables for a limited time",
    heal: "reconnect cut cables",
    partition: "partition the network",
    broker: "run an MQTT broker, or configure Mosquitto",
  },
  "Read and write data:": {
    get: "read a key",
    put: "write a key",
    cas: "compare and swap a value",
    append: "append to a string",
    add: "add to a number",
    delete: "delete a key",
    lock: "run a command while holding a distributed lock",
    elect: "run a command on the client that wins a leader election",
    tree: "read, write and watch ZooKeeper nodes",
    topics: "manage Kafka topics, and show consumer lag",
  },
  "Operate a cluster:": {
    status: "show each board's role and health",
    watch: "show the status live",
    members: "list, add or remove cluster members",
    backup: "back up a running cluster to a file",
    restore: "bootstrap a new cluster from a backup",
    recover: "recover from a permanent loss of quorum",
  },
  "Set up a rack:": {
    init: "create a bench.yaml with TLS keys and certificates",
    plan: "show which cables to cut for a partition",
    flash: "write SD cards or the relay firmware",
    adopt: "install Adrift on running Raspberry Pis over SSH",
    identify: "blink a board's LED",
    deploy: "update the boards one at a time",
    doctor: "diagnose this machine and a rack",
  },
  "Get help:": { help: "show a command's arguments and options" },
};

const firstSteps = `
Start with:
  ${adrift} demo         watch a leader lose its cable
  ${adrift} lab          see the course and your progress
  ${adrift} run --list   list the built-in experiments

Exit status: 0 valid or done, 1 invalid or failed, 2 unknown,
64 wrong arguments or files, 70 an internal error.`;

/** Groups the program's commands by task. Call it after adding them, so that they do not inherit this layout. */
export function groupHelpByTask(program: Command): void {
  const entries = Object.entries(summariesByTask).flatMap(([task, summaries]) =>
    Object.entries(summaries).map(([name, summary]) => ({ task, name, summary })),
  );
  const placeOf = (command: Command): number => entries.findIndex(({ name }) => name === command.name());
  const standard = new Help();
  const commands = standard.visibleCommands(program).sort((one, other) => placeOf(one) - placeOf(other));
  for (const command of commands) {
    const entry = entries[placeOf(command)];
    if (entry !== undefined) command.helpGroup(entry.task).summary(entry.summary);
  }
  program.addHelpText("after", firstSteps).configureHelp({
    subcommandTerm: (command) => command.name(),
    visibleCommands: () => commands,
    // By default, groups appear in the order in which their commands were added.
    groupItems: (_added, visible, groupOf) => standard.groupItems(visible, visible, groupOf),
  });
}

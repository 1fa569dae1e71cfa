/** The commands of `adrift`. Each one's module is loaded only when it is called. */

import { Command, Option } from "commander";
import { noteCall } from "../base/advice.ts";
import { exitStatus, type Shell } from "../base/shell.ts";
import { version } from "../base/version.ts";
import { isFileName } from "../base/words.ts";
import { workloadNames } from "../experiment/programs/workload-names.ts";
import { addBackupCommands } from "./backup/commands.ts";
import { addCardCommands } from "./cards/commands.ts";
import type { CheckCommandOptions } from "./check.ts";
import { addClientCommands } from "./client/commands.ts";
import type { DemoOptions } from "./demo.ts";
import type { FuzzOptions } from "./fuzz.ts";
import { groupHelpByTask } from "./help.ts";
import { addKeyCommands } from "./keys/commands.ts";
import type { LabOptions } from "./lab/lab.ts";
import { addLocalCommands } from "./local/commands.ts";
import { addMembersCommand } from "./members/commands.ts";
import type { OpenOptions } from "./open.ts";
import {
  countOption,
  folderOption,
  junitOption,
  loopbackOption,
  minutesOption,
  pagePort,
  portOption,
  type RunOptions,
  replicationOption,
  seedOption,
  servePort,
  shardOption,
  wholeOption,
} from "./options.ts";
import type { PanelOptions } from "./panel.ts";
import { addPlanCommands } from "./plan/commands.ts";
import { type ExitWith, explain } from "./program.ts";
import { addRackCommands } from "./rack/commands.ts";
import { respellArguments } from "./respell-arguments.ts";
import { serviceCommands } from "./services/commands.ts";
import { addSpeedCommand } from "./speed/commands.ts";
import { addTestCommand } from "./tester/commands.ts";
import { numberFrom } from "./tester/options.ts";
import type { ReplayOptions } from "./tester/replay.ts";

/** All commands of `adrift`, ready to run. */
export type CommandLine = {
  /** Runs the command that the arguments name. Never throws. */
  execute(args: readonly string[]): Promise<number>;
};

/** The command line of a shell. */
export function createCommandLine(shell: Shell): CommandLine {
  let status: number = exitStatus.done;
  const exitWith: ExitWith = async (ended) => {
    status = await ended;
  };
  const atEnd: (() => void)[] = [];
  const program = new Command("adrift")
    .configureOutput({ writeOut: (text) => shell.out.write(text), writeErr: (text) => shell.err.write(text) })
    .configureHelp({ showGlobalOptions: false })
    .exitOverride()
    .hook("preAction", (_, command) => void atEnd.push(noteCall(shell.folder, command.opts())))
    .description("A hands-on bench for learning, teaching and testing distributed consensus.")
    .version(version);

  program
    .command("demo")
    .description("simulate five boards, cut the leader's cable, and print a timeline and a verdict")
    .option("--seed <number>", "the random seed: the same seed gives the same run", seedOption, 1)
    .addOption(replicationOption("push"))
    .option("--open", "afterwards, serve the web page with this run until Ctrl-C (needs a terminal)")
    .action((options: DemoOptions) =>
      exitWith(import("./start-demo.ts").then(({ startDemo }) => startDemo(shell, options))),
    );

  program
    .command("run")
    .description("run an experiment on a bench, store the run, and print a verdict")
    .argument("[experiment]", "a file, or the name of a built-in experiment")
    .option("--list", "list the built-in experiments")
    .option("--bench <bench>", `a bench.yaml or a built-in bench to simulate. ${realBenches}`)
    .option("--seed <number>", "the random seed: the same seed gives the same simulated run", seedOption)
    .option("--mutant <name>", "break this rule of Raft on purpose, until a client observes a wrong answer")
    .addOption(replicationOption("the experiment's or the bench's setting, or else push"))
    .option("--open", "show a real-time run live on the web page")
    .option("--dry-run", "print what each fault would cut, and with which cutter, without cutting")
    .option("--yes", "for your own nodes: do not ask before a run that may change a server outside it")
    .option("--json", "print the result as JSON")
    .addOption(junitOption().conflicts(["list", "dryRun"]))
    .action((experiment: string | undefined, options: RunOptions) =>
      exitWith(import("./run.ts").then(({ run }) => run(shell, experiment, options))),
    );

  program
    .command("replay")
    .description("repeat a stored run from its seed, and check that the result is identical")
    .argument("<run>", "a run folder, or latest")
    .argument("[program...]", "with --node, after --: another command that runs the node, such as a debugger")
    .option("--node <name>", "for your own nodes: repeat only this node, with the messages that it received")
    .option("--json", "print the result as JSON")
    .action((run: string, program: readonly string[], options: ReplayOptions) =>
      exitWith(import("./replay.ts").then(({ replay }) => replay(shell, run, options, program))),
    );

  program
    .command("open")
    .description("open the web page, with the course, a simulated or running cluster, or stored runs")
    .argument("[runs...]", "a run folder, or latest. Name two runs to compare them")
    .option("--bench <bench>", `a bench.yaml or a built-in bench to simulate. ${liveBenches}`)
    .option("--port <port>", "the web server's port. If it is taken, the next free one is used", portOption, pagePort)
    .option("--no-browser", "print the address without opening a browser")
    .option("--export <dir>", "export the page to this folder as a static site", folderOption)
    .action((runs: readonly string[], options: OpenOptions) =>
      exitWith(import("./open.ts").then(({ open }) => open(shell, runs, options))),
    );

  program
    .command("panel")
    .description("control a bench with the buttons, LEDs, knob and servo of an Arduino, until Ctrl-C")
    .argument("[serial-port]", "the Arduino's port (default: from bench.yaml, or the only free USB port)")
    .option(
      "--bench <bench>",
      `a bench.yaml or a built-in bench to simulate. ${liveBenches} (default: the bench that runs in this folder, or else a simulated one)`,
    )
    .option("--port <port>", "the web server's port. If it is taken, the next free one is used", portOption, pagePort)
    .option("--no-browser", "print the page's address without opening a browser")
    .action((serialPort: string | undefined, options: PanelOptions) =>
      exitWith(import("./panel.ts").then(({ panel }) => panel(shell, serialPort, options))),
    );

  program
    .command("serve")
    .description("show a stored run on the web page, like Maelstrom's serve")
    .argument("[runs...]", "a run folder. Name two runs to compare them", ["latest"])
    .option(
      "-p, --port <port>",
      "the web server's port. If it is taken, the next free one is used",
      portOption,
      servePort,
    )
    .option("-b, --host <host>", "localhost or 127.0.0.1: only this machine can connect", loopbackOption)
    .option("--no-browser", "print the address without opening a browser")
    .action((runs: readonly string[], options: OpenOptions) =>
      exitWith(import("./open.ts").then(({ open }) => open(shell, runs, options))),
    );

  program
    .command("check")
    .description("check histories that Adrift or Jepsen recorded, and print a verdict")
    .argument("<history...>", "JSON or EDN files, a Jepsen history.txt or log, or - for standard input")
    .option(
      "--model <model>",
      "the model of a Jepsen history, such as cas-register, or a file with your own (default: the only one that fits)",
      (text: string) => (isFileName(text) ? text : keywordOption(text)),
    )
    .addOption(
      new Option("--workload <name>", "the workload of a history of adrift test that is outside its run folder")
        .choices(workloadNames)
        .conflicts("model"),
    )
    .option(
      "--consistency-models <names>",
      "the isolation levels to check, separated by commas (default: strict-serializable)",
      (names: string) => names.split(",").map(keywordOption),
    )
    .option("--initial-value <value>", "the initial value of each register or key, in JSON or EDN (default: nil)")
    .option(
      "--total-amount <number>",
      "for the bank model: the sum of all balances (default: the sum in the first read)",
      wholeOption,
    )
    .option("--allow-negative-balances", "for the bank model: accounts may be overdrawn")
    .option("--linearizable", "for the set-full model: stale elements make the history invalid")
    .addOption(
      new Option(
        "--equal-times <meaning>",
        "whether events with equal timestamps are ordered as in the file (the default) or concurrent",
      ).choices(["ordered", "concurrent"]),
    )
    .option(
      "--time-limit <seconds>",
      "how long the checker may search in each file before the verdict is unknown",
      numberFrom(0.1, 10_000_000, "s"),
      60,
    )
    .option("--json", "print the result as JSON")
    .addOption(junitOption())
    .action((files: readonly string[], options: CheckCommandOptions) =>
      exitWith(import("./check.ts").then(({ check }) => check(shell, files, options))),
    );

  program
    .command("fuzz")
    .description("search for bugs with many random simulations, on all cores")
    .option("--seeds <count>", "the number of seeds (default: 100; with --minutes, no limit)", countOption)
    .option("--from <seed>", "the first seed", seedOption, 1)
    .option("--minutes <minutes>", "stop after this time", minutesOption)
    .option(
      "--mutant <name>",
      "break a rule on purpose and look for a seed that catches it: the name of a mutant, or all",
    )
    .addOption(replicationOption("both"))
    .option("--no-strength", "if no seed fails, skip measuring how many mutants the same seeds catch")
    .addOption(
      new Option("--shard <part>", "run only one part of the seeds: 2/4 is the second of four parts")
        .argParser(shardOption)
        .conflicts(["minutes", "mutant", "watch"]),
    )
    .addOption(
      new Option(
        "--merge <files...>",
        "report on a whole campaign, from the --json output of all its shards",
      ).conflicts(["seeds", "from", "minutes", "mutant", "replication", "shard", "watch"]),
    )
    .addOption(
      new Option("--watch", "run again whenever a source file in device/ changes (default: 40 seeds)").conflicts([
        "minutes",
        "mutant",
        "json",
      ]),
    )
    .option("--json", "print the result as JSON")
    .action((options: FuzzOptions) => exitWith(import("./fuzz.ts").then(({ fuzz }) => fuzz(shell, options))));

  const checking = ["once", "grade", "bench", "json"];
  program
    .command("lab")
    .description("start a lab, and check your code each time you save it; or grade a class")
    .argument("[lab]", "the lab number. Without it, show the course and your progress")
    .argument("[command...]", "for labs 19 and 23: the command that starts a node, after --, such as: python3 raft.py")
    .addOption(
      new Option("--language <name>", "for labs 19 and 23: write your Raft in this language")
        .choices(["typescript", "python", "go"])
        .conflicts(["grade", "versions", "restore"]),
    )
    .option("--once", "check the code once, and do not wait for changes")
    .addOption(
      new Option("--open", "check the code once, and show its failing run in the browser").conflicts([
        "grade",
        "bench",
        "json",
        "versions",
        "restore",
      ]),
    )
    .option("--port <port>", "the web server's port. If it is taken, the next free one is used", portOption, pagePort)
    .option("--no-browser", "print the page's address without opening a browser")
    .addOption(new Option("--versions", "list the earlier versions of your code").conflicts(checking))
    .addOption(
      new Option("--restore <version>", "go back to the version with this number")
        .argParser(countOption)
        .conflicts([...checking, "versions"]),
    )
    .option("--grade <folders...>", "grade the labs in these folders, zip archives or files of saved work")
    .option("--csv <file>", "with --grade, also write the results for a spreadsheet")
    .option("--yes", "with --grade, run submissions even where they cannot be sandboxed, without asking")
    .option(
      "--bench <bench>",
      "for labs 19 and 23: run your program under network partitions on local, netns, rack or rack:FILE",
    )
    .option("--seed <number>", "with --grade, add a longer search, whose random cases this seed selects", seedOption)
    .option("--json", "print the result as JSON")
    .action((lab: string | undefined, command: readonly string[], options: LabOptions) => {
      const execute = (inner: Shell, args: readonly string[]) => createCommandLine(inner).execute(args);
      return exitWith(import("./lab/lab.ts").then((module) => module.lab(shell, { lab, command }, options, execute)));
    });

  for (const add of commandGroups) add(program, shell, exitWith);
  groupHelpByTask(program);
  return {
    async execute(args) {
      try {
        await program.parseAsync(respellArguments(program, args), { from: "user" });
        return status;
      } catch (error) {
        const failure = explain(error, shell);
        if (failure !== exitStatus.done)
          (await import("../runs/junit-file.ts")).JunitFile.invalidate(shell.folder, args);
        return failure;
      } finally {
        atEnd.pop()?.();
      }
    },
  };
}

/** A name as Clojure or a person may write it: `:serializable`, `Read committed`. */
function keywordOption(text: string): string {
  return text
    .trim()
    .replace(/^:/, "")
    .toLowerCase()
    .replaceAll(/[\s_\p{Dash}]+/gu, "-");
}

/** The benches that the page can show as they run. */
const liveBenches = "For a live bench, write local, netns, qemu, rack or KIND:BENCH";

/** The values of `--bench` for a run in real time. */
const realBenches =
  "To run in real time, write local (processes), netns (Linux network namespaces), qemu (emulated boards) or " +
  "rack (the real boards of ./bench.yaml). KIND:BENCH also names the bench, as in rack:lab.yaml";

const commandGroups = [
  addTestCommand,
  addLocalCommands,
  addClientCommands,
  addMembersCommand,
  ...serviceCommands,
  addKeyCommands,
  addPlanCommands,
  addCardCommands,
  addRackCommands,
  addBackupCommands,
  addSpeedCommand,
];

/** `adrift up`: runs boards and brokers as processes of this machine, until Ctrl-C. */

import { join, resolve } from "node:path";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import type { Replication } from "../../../hardware/model.ts";
import { commandWith } from "../../base/advice.ts";
import { commandText } from "../../base/command-text.ts";
import { untilInterrupted } from "../../base/interruption.ts";
import { adrift } from "../../base/invocation.ts";
import { findBenchHere } from "../../base/named-files.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { count, listed } from "../../base/words.ts";
import { clientWithKeys, defaultKeyName } from "../../bench/keys/client-with-keys.ts";
import type { LocalBenchEvent } from "../../bench/local/local-bench.ts";
import { requireNoneRunning } from "../../bench/local/up-file.ts";
import { withAllProtocols, withProtocols } from "../../bench/protocol-ports.ts";
import { hasRack, rackAdvice } from "../../bench/running/find-rack.ts";
import { pageAddress } from "../../page/access/token.ts";
import { requireKeys, type ServedBench, withServedBench } from "../../runs/serve/up.ts";
import { pagePort } from "../options.ts";
import { type ProtocolOptions, protocolsChosenBy } from "./protocol-options.ts";
import { Ticker } from "./ticker.ts";

/** The options of `adrift up`. */
export type UpOptions = ProtocolOptions & {
  readonly bench?: string;
  readonly data?: string;
  readonly rejoin?: readonly string[];
  readonly port: number;
  readonly keys?: string;
  /** In megabytes. Overrides the bench's. */
  readonly quota?: number;
  /** Overrides the bench's. */
  readonly replication?: Replication;
};

/** Runs a bench until Ctrl-C, and prints what happens on it. */
export async function up(shell: Shell, options: UpOptions): Promise<ExitStatus> {
  const interruption = shell.noteInterruption();
  const { name, text } = findBenchHere(options.bench, shell.folder);
  const bench = {
    ...withProtocols(withAllProtocols(parseBench(text, name)), protocolsChosenBy(options)),
    ...(options.quota === undefined ? {} : { quotaMegabytes: options.quota }),
    ...(options.replication === undefined ? {} : { raft: { replication: options.replication } }),
  };
  checkRejoin(bench, options);
  await requireNoneRunning(shell.folder);
  const keys = options.keys === undefined ? null : resolve(shell.folder, options.keys);
  if (keys !== null) requireKeys(bench, keys);
  const ticker = new Ticker(shell.out, bench);
  if (options.data !== undefined) ticker.cureOf = (board) => rejoinCommand(options, board);

  if (await hasRack(shell.folder))
    shell.err.write(`While this local bench runs, the commands in this folder use it. ${rackAdvice}\n`);
  if (shell.err.isTerminal) shell.err.write(`Starting ${counts(bench)} …\n`);
  const onEvent = (event: LocalBenchEvent): void => ticker.addEvent(event);
  await withServedBench(bench, { ...options, folder: shell.folder, keys, pagePort, onEvent }, async (served) => {
    printInstructions(shell, served, keys, options);
    ticker.begin();
    served.running.watch({ status: (_, status) => status.role === "leader" && ticker.addLeader(status) });
    await untilInterrupted(interruption);
    ticker.end();
  });
  shell.out.write(`${shell.out.isTerminal ? "\n" : ""}All processes have ended.${dataText(options)}\n`);
  return exitStatus.done;
}

function checkRejoin({ boards }: Bench, { data, rejoin = [] }: UpOptions): void {
  if (rejoin.length > 0 && data === undefined) throw new UserError("--rejoin needs --data, the folder of the boards.");
  const names = boards.map(({ name }) => name);
  const unknown = rejoin.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new UserError(`--rejoin: this bench has no board ${unknown}, but ${listed(names)}.`);
}

/** The command that starts this bench again, and lets a board rejoin. */
function rejoinCommand({ bench, rejoin: _, ...others }: UpOptions, board: string): string {
  return commandWith(["up"], { bench, ...others, rejoin: board });
}

function dataText({ data }: UpOptions): string {
  return data === undefined ? "" : ` The boards' data is in ${data}.`;
}

function printInstructions(
  { out }: Shell,
  { local: { bench, brokers }, ports, pagePort: port }: ServedBench,
  keys: string | null,
  { data }: UpOptions,
): void {
  const paint = painter(out.isColoured);
  const width = Math.max(...brokers.map(({ name }) => name.length));
  const first = new URL(brokers[0]?.url ?? "mqtt://127.0.0.1:1883");
  const cable =
    bench.cables.find(({ ends }) => ends.some(({ node }) => node === bench.boards[0]?.name)) ?? bench.cables[0];
  const as = keys === null ? "" : asOption(keys, bench);
  const how = bench.raft?.replication === "pull" ? ", with pull replication" : "";
  const lines = [
    `${paint("bold", bench.name)}: ${counts(bench)}, as processes of this machine${how}`,
    "",
    ...brokers.map(({ name, url }) => `  ${name.padEnd(width)}  ${paint("cyan", url)}`),
    "",
    ...ports.flatMap(({ title, boards }) => [
      `The boards also serve ${title}, each behind its own cable:`,
      `  ${paint("cyan", boards.map(({ address }) => address).join(","))}`,
      "",
    ]),
    `Watch it and cut its cables in a browser: ${paint("cyan", pageAddress(port))}`,
    "",
    "In another terminal, in this folder:",
    `  ${adrift} ${`put x 1${as}`.padEnd(18)}  write; ${adrift} get x${as} reads`,
    `  ${adrift} ${`status${as}`.padEnd(18)}  the boards' status`,
    `  ${adrift} ${`cut ${cable?.name ?? "CABLE"} --for 30s`.padEnd(18)}  a cut; ${adrift} heal ends it`,
    `  mosquitto_sub -h ${first.hostname} -p ${first.port} -t 'adrift/${keys === null ? "" : `${bench.cluster}/`}#' -v${tlsOptions(keys)}`,
    "",
    data === undefined
      ? "Ctrl-C stops all processes and deletes the boards' data (--data DIR keeps it)."
      : `Ctrl-C stops all processes. The boards' data stays in ${data}, their logs in ${join(data, "logs")}.`,
    "",
  ];
  out.write(`${lines.join("\n")}\n`);
}

/** The option `--as` that commands need with these keys; empty if the default client has keys. */
function asOption(keys: string, bench: Bench): string {
  const name = clientWithKeys(keys, bench);
  return name === defaultKeyName ? "" : ` --as ${name}`;
}

/** The options with which a stock client connects as the controller, which may subscribe to everything. */
function tlsOptions(keys: string | null): string {
  if (keys === null) return "";
  const { authority, certificate, privateKey } = keyFiles(keys, controllerName);
  return ` \\\n    ${commandText(["--cafile", authority, "--cert", certificate, "--key", privateKey])}`;
}

/** `5 boards and 1 broker` */
function counts({ boards, brokers }: Bench): string {
  return `${count(boards.length, "board")} and ${count(brokers.length, "broker")}`;
}

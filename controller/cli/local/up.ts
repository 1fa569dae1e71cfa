/** `adrift up`: runs boards and brokers as processes of this machine, until Ctrl-C. */

import { join, resolve } from "node:path";
import { keyFiles, readKeys } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { type Bench, controllerNode, parseBench } from "../../../hardware/bench.ts";
import type { Replication } from "../../../hardware/model.ts";
import { commandWith, initCommand } from "../../base/advice.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { commandText } from "../../base/command-text.ts";
import { untilInterrupted } from "../../base/interruption.ts";
import { adrift } from "../../base/invocation.ts";
import { findBenchHere } from "../../base/named-files.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { count, listed } from "../../base/words.ts";
import { clientWithKeys, defaultKeyName } from "../../bench/keys/client-with-keys.ts";
import { type Controllable, carryOutRequest } from "../../bench/local/control.ts";
import { ControlServer, controlAddress } from "../../bench/local/control-server.ts";
import { type LocalBench, type LocalBenchEvent, startLocalBench } from "../../bench/local/local-bench.ts";
import { connectLocalBench } from "../../bench/local/open.ts";
import { portsFrom } from "../../bench/local/ports.ts";
import {
  removeUpFile,
  requireNoneRunning,
  upFilePath,
  type WrittenUpFile,
  writeUpFile,
} from "../../bench/local/up-file.ts";
import { offerBench } from "../../bench/panel/offer.ts";
import { servedProtocols, withAllProtocols, withProtocols } from "../../bench/protocol-ports.ts";
import { type BenchPage, serveBenchPage } from "../../page/live/live-page.ts";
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
  if (keys !== null) {
    const names = [...bench.boards.map((board) => board.name), ...bench.brokers.map(({ node }) => node)];
    for (const owner of [...names, controllerName]) readKeys(keys, owner, initCommand(keys));
  }
  const ticker = new Ticker(shell.out, bench);
  if (options.data !== undefined) ticker.cureOf = (board) => rejoinCommand(options, board);

  if (shell.err.isTerminal) shell.err.write(`Starting ${counts(bench)} …\n`);
  let page: BenchPage | null = null;
  const onEvent = (event: LocalBenchEvent): void => {
    ticker.addEvent(event);
    if (event.kind === "cut") page?.note(event, event.leaseMs);
    else if (event.kind === "healed") page?.note({ kind: "heal", cable: event.cable });
  };
  const local = await start(bench, shell.folder, { ...options, keys }, onEvent);
  const toClose: (() => Promise<unknown>)[] = [];
  try {
    const control = controlAddress(local.runFolder);
    let connected: Pick<ExperimentBench, "view" | "query"> | null = null;
    const { cabling, machines } = local;
    const controlled: Controllable = {
      bench,
      cabling,
      machines,
      view: () => connected?.view() ?? null,
      query: (query) => connected?.query(query) ?? Promise.resolve({ type: "fail", error: "The bench is starting." }),
    };
    const server = await ControlServer.open(control, (request) => carryOutRequest(controlled, request));
    toClose.push(() => server.close());
    const ports = await portsOf(local);
    await writeUpFileOf(local, ports, shell.folder, keys);
    const identity = keys === null ? null : readKeys(keys, controllerName);
    const observing = { keys: identity, deaths: [], keepsRecords: false };
    const running = await connectLocalBench(local, observing, (close) => toClose.unshift(close));
    connected = running;
    const place = await portsFrom(pagePort)();
    page = await serveBenchPage(running, { place, folder: shell.folder, hasClients: false, person: null });
    toClose.unshift(page.close);
    const offer = await offerBench(shell.folder, "local");
    offer.serve(page.panel);
    toClose.unshift(offer.close);
    printInstructions(shell, local, { ...options, keys, ports, pagePort: page.port });
    ticker.begin();
    running.watch({ status: (_, status) => status.role === "leader" && ticker.addLeader(status) });
    await untilInterrupted(interruption);
  } finally {
    ticker.end();
    // Even if these fail to close, the bench must end.
    for (const close of toClose) await close().catch(() => undefined);
    await local.close();
    removeUpFile(shell.folder);
  }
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

type Start = Pick<UpOptions, "data" | "port" | "rejoin"> & { readonly keys: string | null };

async function start(
  bench: Bench,
  base: string,
  { data, port, keys, rejoin = [] }: Start,
  onEvent: (event: LocalBenchEvent) => void,
): Promise<LocalBench> {
  try {
    return await startLocalBench({
      bench,
      folder: data === undefined ? null : resolve(base, data),
      forwarders: true,
      firstPort: port,
      usualPorts: true,
      rejoin,
      startsWithoutAll: data !== undefined,
      keys,
      onEvent,
    });
  } catch (error) {
    throw error instanceof BenchFailure ? new UserError(error.message) : error;
  }
}

/** The boards' addresses for the clients of one protocol. */
type Ports = { readonly name: string; readonly title: string; readonly boards: WrittenUpFile["protocols"][string] };

function portsOf({ bench, addressesFor }: LocalBench): Promise<readonly Ports[]> {
  const ports = servedProtocols(bench).map(async (protocol) => {
    const addresses = await addressesFor(protocol, controllerNode);
    return { ...protocol, boards: addresses.map(({ board, host, port }) => ({ board, address: `${host}:${port}` })) };
  });
  return Promise.all(ports);
}

async function writeUpFileOf(
  local: LocalBench,
  ports: readonly Ports[],
  folder: string,
  keys: string | null,
): Promise<void> {
  local.removeAtEnd(upFilePath(folder));
  await writeUpFile(folder, {
    format: 1,
    pid: process.pid,
    bench: local.bench.name,
    cluster: local.bench.cluster,
    brokers: local.brokers.map(({ name, url }) => ({ name, url })),
    protocols: Object.fromEntries(ports.map(({ name, boards }) => [name, boards])),
    keys,
    control: controlAddress(local.runFolder),
    logs: join(local.folder, "logs"),
  });
}

type BenchOptions = {
  readonly keys: string | null;
  readonly data?: string;
  readonly ports: readonly Ports[];
  readonly pagePort: number;
};

function printInstructions(
  { out }: Shell,
  { bench, brokers }: LocalBench,
  { keys, data, ports, pagePort: port }: BenchOptions,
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
    `Watch it and cut its cables in a browser: ${paint("cyan", `http://127.0.0.1:${port}/`)}`,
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

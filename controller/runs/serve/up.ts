/** A local bench that other programs use: its processes, its control socket, its page, and the file that names them. */

import { join, resolve } from "node:path";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { type Bench, controllerNode } from "../../../hardware/bench.ts";
import { initCommand } from "../../base/advice.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { portsFrom } from "../../base/ports.ts";
import { UserError } from "../../base/shell.ts";
import { type Controllable, carryOutRequest } from "../../bench/local/control.ts";
import { ControlServer, controlAddress } from "../../bench/local/control-server.ts";
import { type LocalBench, type LocalBenchEvent, startLocalBench } from "../../bench/local/local-bench.ts";
import { connectLocalBench } from "../../bench/local/open.ts";
import { removeUpFile, upFilePath, type WrittenUpFile, writeUpFile } from "../../bench/local/up-file.ts";
import { offerBench } from "../../bench/panel/offer.ts";
import { servedProtocols } from "../../bench/protocol-ports.ts";
import { type BenchPage, serveBenchPage } from "../../page/live/live-page.ts";

/** How to start the bench. */
export type UpSettings = {
  /** The folder in which other commands find it. */
  readonly folder: string;
  /** The folder that keeps the boards' data. */
  readonly data?: string;
  /** The boards whose data is set aside. */
  readonly rejoin?: readonly string[];
  /** The first ports to try, for the brokers and for the page. */
  readonly port: number;
  readonly pagePort: number;
  readonly keys: string | null;
  readonly onEvent: (event: LocalBenchEvent) => void;
};

/** The bench, when it is ready. */
export type ServedBench = {
  readonly local: LocalBench;
  readonly running: Pick<ExperimentBench, "watch">;
  readonly ports: readonly Ports[];
  readonly pagePort: number;
};

/** @throws {KeysError} unless the folder has the keys of all boards and brokers, and of the controller */
export function requireKeys(bench: Bench, keys: string): void {
  const names = [...bench.boards.map((board) => board.name), ...bench.brokers.map(({ node }) => node)];
  for (const owner of [...names, controllerName]) readKeys(keys, owner, initCommand(keys));
}

/** Runs the bench for the time of `use`. */
export async function withServedBench(
  bench: Bench,
  settings: UpSettings,
  use: (served: ServedBench) => Promise<void>,
): Promise<void> {
  const { folder, keys, pagePort } = settings;
  let page: BenchPage | null = null;
  const onEvent = (event: LocalBenchEvent): void => {
    settings.onEvent(event);
    if (event.kind === "cut" || event.kind === "healed") page?.note(event);
  };
  const local = await start(bench, { ...settings, onEvent });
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
    await writeUpFileOf(local, ports, folder, keys);
    const identity = keys === null ? null : readKeys(keys, controllerName);
    const observing = { keys: identity, deaths: [], keepsRecords: false };
    const running = await connectLocalBench(local, observing, (close) => toClose.unshift(close));
    connected = running;
    const place = await portsFrom(pagePort)();
    page = await serveBenchPage(running, { place, folder, hasClients: false, person: null });
    toClose.unshift(page.close);
    const offer = await offerBench(folder, "local");
    offer.serve(page.panel);
    toClose.unshift(offer.close);
    await use({ local, running, ports, pagePort: page.port });
  } finally {
    // Even if these fail to close, the bench must end.
    for (const close of toClose) await close().catch(() => undefined);
    await local.close();
    removeUpFile(folder);
  }
}

async function start(
  bench: Bench,
  { folder, data, port, keys, rejoin = [], onEvent }: UpSettings,
): Promise<LocalBench> {
  try {
    return await startLocalBench({
      bench,
      folder: data === undefined ? null : resolve(folder, data),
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

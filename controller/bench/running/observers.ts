/**
 * Observations of a running cluster besides the boards' statuses: ports of managed switches, a client that reads
 * continuously, serial consoles, and the flight recorders of boards that return.
 */

import { keyValueCall } from "../../../device/client/key-value-call.ts";
import { messageOf } from "../../../device/errors.ts";
import type { ConnectedClient } from "../../../device/mqtt/client.ts";
import type { FlightRecord } from "../../../device/transport/envelope.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { readHappening } from "../../experiment/analysis/flight-events.ts";
import type { RunningCluster } from "../cluster/access.ts";
import { fetchFlight } from "../cluster/questions.ts";
import { readSerialConsole } from "../cluster/serial-console.ts";
import type { OpenCutter } from "../cutters/cutter.ts";
import { callDevice, deviceMsMax } from "../cutters/deadline.ts";
import { watchLinks } from "../cutters/link-watch.ts";
import { unattended } from "../cutters/person.ts";
import type { ChangeReporter } from "./change-reporter.ts";

/** What the observers need. */
export type ObserverSettings = {
  readonly cluster: RunningCluster;
  readonly client: ConnectedClient;
  readonly reporter: ChangeReporter;
  /** Called once for each switch or console that cannot be observed, with the reason. */
  readonly warn: (sentence: string) => void;
};

/** Running observers. */
export type Observers = {
  /** Reads from a board that is back for how long its cable was out. */
  readOutage(board: string): Promise<void>;
  end(): Promise<void>;
};

/** The key that the client reads. It need not exist. */
const readKey = "adrift/watch";
const readEveryMs = 100;
/** Shorter waits are not reported. */
const reportedMsMin = 250;

/** Starts all observers that the bench allows. */
export async function startObservers(settings: ObserverSettings): Promise<Observers> {
  const { client, reporter, cluster } = settings;
  const cutters = cluster.rack === null ? [] : await openSwitches(cluster.rack, settings.warn);
  const stopLinks = cluster.rack === null ? () => undefined : followLinks(cluster.rack.bench, cutters, reporter);
  const consoles = cluster.rack === null ? [] : followConsoles(cluster.rack.bench, settings);
  const stopReading = startReading(client, reporter);
  const read = new Map<string, number>();
  return {
    async readOutage(board) {
      const records = await fetchFlight(client, board, read.get(board));
      const last = records.at(-1);
      if (last !== undefined) read.set(board, last.number);
      const outMs = carrierOutMs(records);
      if (outMs !== null) reporter.wasOut(board, outMs);
    },
    async end() {
      stopReading();
      stopLinks();
      await Promise.all([...cutters.map((cutter) => cutter.close()), ...consoles.map((reader) => reader.close())]);
    },
  };
}

async function openSwitches(
  { bench, folder }: { readonly bench: Bench; readonly folder: string },
  warn: (sentence: string) => void,
): Promise<readonly OpenCutter[]> {
  const switches = bench.cutters.filter((cutter) => cutter.driver === "switch");
  if (switches.length === 0) return [];
  const { openCutter } = await import("../cutters/open-cutter.ts");
  const { rackHosts } = await import("../cutters/hosts/command-host.ts");
  const context = { bench, folder, hostOf: rackHosts(bench, folder).hostOf, ...unattended };
  const opened = switches.map(async (cutter) => {
    try {
      return [await openCutter(cutter, context)];
    } catch (error) {
      warn(`The ports of ${cutter.switch} are not watched: ${messageOf(error)}`);
      return [];
    }
  });
  return (await Promise.all(opened)).flat();
}

function followLinks(bench: Bench, cutters: readonly OpenCutter[], reporter: ChangeReporter): () => void {
  const watched = bench.cables.flatMap((cable) => {
    const cutter = cutters.find(({ name }) => name === cable.cutter.name);
    return cutter === undefined ? [] : [{ cable, cutter }];
  });
  /** Cables whose port a program has closed. */
  const commanded = new Set<string>();
  return watchLinks(watched, (name, up) => {
    const found = watched.find(({ cable }) => cable.name === name);
    if (found !== undefined) void report(found, up);
  });

  async function report({ cable, cutter }: (typeof watched)[number], up: boolean): Promise<void> {
    const nowMs = performance.now();
    const readState = () => callDevice(cable.name, deviceMsMax.cutter, (signal) => cutter.read(cable, signal));
    if (!up && (await readState().catch(() => "whole")) !== "whole") commanded.add(cable.name);
    const isCommanded = commanded.has(cable.name);
    if (up) commanded.delete(cable.name);
    const board = cable.ends.find(({ node }) => bench.boards.some(({ name }) => name === node))?.node ?? null;
    reporter.cable({ cable: cable.name, board, up, how: "its switch port", isCommanded }, nowMs);
  }
}

function followConsoles({ boards }: Bench, { reporter, warn }: ObserverSettings) {
  return boards.flatMap(({ name, console }) => {
    if (console === null) return [];
    const onTrouble = (trouble: string | null): void => {
      if (trouble !== null) warn(`${name}: ${trouble}`);
    };
    return [
      readSerialConsole({
        path: console,
        onTrouble,
        onStatus: ({ board, role, term }) => reporter.believes(board, role, term),
      }),
    ];
  });
}

/** Reads a key repeatedly, as any client would. @returns stops it */
function startReading(client: ConnectedClient, reporter: ChangeReporter): () => void {
  let isEnded = false;
  let timer: NodeJS.Timeout | undefined;
  const ask = async (sinceMs: number): Promise<void> => {
    const { type } = await client.submit(keyValueCall({ op: "read", key: readKey }));
    if (isEnded) return;
    const waitedMs = performance.now() - sinceMs;
    if (type !== "ok") return void ask(sinceMs);
    if (waitedMs > reportedMsMin) reporter.clientsWaited(waitedMs);
    timer = setTimeout(() => void ask(performance.now()), readEveryMs);
  };
  void ask(performance.now());
  return () => {
    isEnded = true;
    clearTimeout(timer);
  };
}

/** How long the board's cable was last out, by its own clock; `null` if the records do not contain that. */
function carrierOutMs(records: readonly FlightRecord[]): number | null {
  let outMs: number | null = null;
  let lostUs: number | null = null;
  for (const { happening, monotonicUs } of records) {
    const read = readHappening(happening);
    if (read?.kind !== "carrier") continue;
    if (!read.up) lostUs = monotonicUs;
    else if (lostUs !== null) outMs = (monotonicUs - lostUs) / 1_000;
  }
  return outMs;
}

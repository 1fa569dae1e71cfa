/** Creates and connects the parts of a board's process: data folder, disk, broker, clock, telemetry and indicators. */

import type { ProtocolName } from "../gateway/protocols.ts";
import type { Keys } from "../mqtt/keys.ts";
import type { BoardStatus } from "../transport/envelope.ts";
import { checkAdoption } from "./adoption.ts";
import { Board, type BoardSettings } from "./board.ts";
import { BoardClock } from "./board-clock.ts";
import { type CarrierWatch, watchCarrier } from "./carrier.ts";
import type { BoardConfiguration } from "./configuration/configuration.ts";
import { type DataFolder, openDataFolder } from "./disk/data-folder.ts";
import { createDiskFaults, type DiskFaults } from "./disk/faulty-disk.ts";
import { type FileDisk, openFileDisk } from "./disk/file-disk.ts";
import { signalOf } from "./indicators/led-patterns.ts";
import { Lights } from "./indicators/lights.ts";
import { startSerialConsole } from "./indicators/serial-console.ts";
import { SerialLine } from "./indicators/serial-line.ts";
import { SystemdNotifier } from "./indicators/systemd-notifier.ts";
import { OwnBroker } from "./links/own-broker.ts";
import type { Order } from "./orders.ts";
import { type FlightRecorder, openFlightRecorder } from "./telemetry/flight-recorder.ts";
import type { Log } from "./telemetry/log.ts";
import type { MetricsSource } from "./telemetry/metrics.ts";
import { OptionalMetrics } from "./telemetry/optional-metrics.ts";
import { watchUnderVoltage } from "./telemetry/under-voltage.ts";
import { readTextFile } from "./text-file.ts";
import { version } from "./version.ts";

/** Settings of a `BoardRuntime`. */
export type BoardRuntimeSettings = {
  readonly configuration: BoardConfiguration;
  readonly log: Log;
  /** Whether the parent process may simulate faults: see `orders.ts`. */
  readonly acceptsOrders: boolean;
  readonly onLack?: BoardSettings["onLack"];
  /** Called when the board cannot continue. The process must exit, and be restarted. */
  readonly stopped: (reason: string) => void;
  /** The environment with systemd's variables for notifications; left out: systemd does not supervise this board. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
};

/** The time for the transfer of leadership and the disconnect, within `shutdownMsMax` of `main.ts`. */
const shutdownMsMax = 1_500;

/** A running board with all parts of its process. */
export class BoardRuntime {
  readonly board: Board;
  readonly #parts: Parts;
  /** Writes the last flight records synchronously, since an exiting process does not complete asynchronous writes. */
  readonly #writeLastRecords = (): void => this.#parts.flight.writeNow();
  readonly #closeConsole: () => void;
  readonly #endVoltageWatch = watchUnderVoltage(() => this.board.record({ kind: "underVoltage" }));
  readonly #systemd: SystemdNotifier;
  readonly #ownBroker: OwnBroker | null;
  #ports: ReadonlyMap<ProtocolName, number> = new Map();
  #isUpdateScheduled = false;

  /** Opens the data folder, starts the board's broker if there is one, then the board. Rejects if any of them fails. */
  static async open(settings: BoardRuntimeSettings): Promise<BoardRuntime> {
    const { configuration } = settings;
    const keys = configuration.keys === null ? null : readKeyTexts(configuration.keys);
    const folder = await openDataFolder(configuration.data);
    await checkAdoption(configuration, keys, folder.logFolder);
    const metrics = new OptionalMetrics(configuration.metricsPort);
    const [disk, flight] = await Promise.all([
      openFileDisk(folder.logFolder, { observeFlush: metrics.observeFlush }),
      openFlightRecorder({
        folder: folder.flightFolder,
        boot: folder.boot,
        wallUs: () => Date.now() * 1_000,
        monotonicUs: () => Math.floor(performance.now() * 1_000),
      }),
    ]);
    const ownBroker = ownBrokerOf(configuration, keys, settings.log);
    await ownBroker?.start();
    const lights = new Lights(configuration.leds, (reason) => settings.log.warn({ reason }, "an LED does not work"));
    const runtime = new BoardRuntime(settings, { folder, disk, flight, keys, metrics, lights }, ownBroker);
    await metrics.start(runtime.#metricsSource());
    runtime.#ports = await runtime.board.listen();
    return runtime;
  }

  private constructor(settings: BoardRuntimeSettings, parts: Opened, ownBroker: OwnBroker | null) {
    const { configuration, log, acceptsOrders, stopped } = settings;
    const { folder, disk, flight, keys, metrics, lights } = parts;
    const clock = new BoardClock();
    const faulty = acceptsOrders ? createDiskFaults() : null;
    const carrier = watchCarrier({
      interfaces: configuration.interfaces,
      onChange: (name, up, withinUs) =>
        this.board.record({ kind: "carrier", interface: name, up, ...(withinUs === null ? {} : { withinUs }) }),
    });
    this.#parts = { ...parts, clock, faulty, carrier };
    this.#ownBroker = ownBroker;
    this.board = new Board({
      configuration,
      boot: folder.boot,
      keys,
      ownBroker,
      disk,
      withFaults: (plain) => faulty?.wrap(plain) ?? plain,
      logFolder: folder.logFolder,
      clock,
      flight,
      carrier: () => carrier.state(),
      blink: (forMs) => lights.identify(forMs),
      onLack: settings.onLack,
      handlers: {
        recorded: (happening) => {
          log.debug({ happening }, "event");
          metrics.observeEvent(happening);
          this.#scheduleUpdate();
        },
        commitMeasured: metrics.observeCommit,
        warn: (message, details) => log.warn(details, message),
        unreachable: (name, reason) => log.warn({ broker: name, reason }, "a broker cannot be reached"),
        stopped(reason) {
          lights.signalFailure();
          stopped(reason);
        },
      },
    });
    this.#closeConsole = openConsole(settings, flight, () => this.board.status);
    this.#systemd = new SystemdNotifier({
      environment: settings.environment ?? {},
      describe: () => describe(this.board.status),
      failed: (reason) => log.warn({ reason }, "systemd cannot be notified"),
    });
    this.board.record({ kind: "process", state: "started", version });
    process.once("exit", this.#writeLastRecords);
  }

  /** The boot number. */
  get boot(): number {
    return this.#parts.folder.boot;
  }

  /** The port of the metrics server, if there is one. */
  get metricsPort(): number | null {
    return this.#parts.metrics.port;
  }

  /** The port of the board's own broker; `null` if there is none, or while it is stopped. */
  get brokerPort(): number | null {
    return this.#ownBroker?.port ?? null;
  }

  /** The port of each protocol that the board serves. */
  get ports(): ReadonlyMap<ProtocolName, number> {
    return this.#ports;
  }

  /** Executes an order of the parent process. */
  async execute(order: Order): Promise<void> {
    const { clock, faulty } = this.#parts;
    switch (order.type) {
      case "setDisk":
        faulty?.setCondition(order.condition);
        return;
      case "setClockDrift":
        clock.setDrift(order.driftPpm);
        this.board.clockChanged();
        return;
      case "jumpClock":
        clock.jump(order.byUs);
        return;
      case "stopBroker":
        await this.#ownBroker?.stop();
        return;
      case "startBroker":
        await this.#ownBroker?.start();
        return;
      default:
        order satisfies never;
    }
  }

  /** Transfers leadership, disconnects, and closes all parts after their last writes. */
  async shutDown(): Promise<void> {
    const { carrier, flight, disk, folder, lights, metrics } = this.#parts;
    this.#systemd.close();
    this.board.record({ kind: "process", state: "stopping", version });
    await this.board.shutDown(shutdownMsMax);
    carrier.close();
    this.#endVoltageWatch();
    lights.close();
    this.#closeConsole();
    await Promise.all([flight.close(), disk.close(), this.#ownBroker?.stop(), metrics.close()]);
    await folder.close();
    process.off("exit", this.#writeLastRecords);
  }

  /** Updates LEDs and systemd at the end of the turn, when all changes of the turn are complete. */
  #scheduleUpdate(): void {
    if (this.#isUpdateScheduled) return;
    this.#isUpdateScheduled = true;
    setImmediate(() => {
      this.#isUpdateScheduled = false;
      const { board } = this;
      const { role, carrier, damage } = board.status;
      const brokersReached = board.links.state().filter(({ isUp }) => isUp).length;
      this.#parts.lights.show(damage === undefined ? signalOf({ role, carrier, brokersReached }) : "broken");
      this.#systemd.changed();
    });
  }

  #metricsSource(): MetricsSource {
    return {
      status: () => this.board.status,
      brokers: () => this.board.links.state(),
      drops: () => this.board.drops.snapshot(),
      pendingRequests: () => this.board.replica.pending?.requests ?? 0,
      lostRecords: () => this.#parts.flight.lost,
    };
  }
}

type Opened = {
  readonly folder: DataFolder;
  readonly disk: FileDisk;
  readonly flight: FlightRecorder;
  readonly keys: Keys | null;
  readonly metrics: OptionalMetrics;
  readonly lights: Lights;
};

type Parts = Opened & {
  readonly clock: BoardClock;
  readonly faulty: DiskFaults | null;
  readonly carrier: CarrierWatch;
};

function openConsole(
  { configuration, log }: BoardRuntimeSettings,
  flight: FlightRecorder,
  status: () => BoardStatus,
): () => void {
  const { board, console: path } = configuration;
  if (path === null) return () => {};
  const line = new SerialLine(path, (reason) => log.warn({ reason }, "the serial console does not work"));
  return startSerialConsole({ line, board, time: () => flight.time(), status });
}

/** The board's status as one line for systemd; `null` while the log is being opened. */
function describe({ role, term, leader, commitIndex, damage }: BoardStatus): string | null {
  if (damage !== undefined) return `waiting for a majority: ${damage}`;
  if (role === "opening") return null;
  const roleAndLeader = role === "leader" || leader === null ? role : `${role} of ${leader}`;
  return `${roleAndLeader} in term ${term}, committed up to ${commitIndex}`;
}

/** The broker that this board serves, not started yet; `null` if it serves none. */
export function ownBrokerOf(
  { serves, cluster, boards }: BoardConfiguration,
  keys: Keys | null,
  log: Log,
): OwnBroker | null {
  if (serves === null) return null;
  const { broker: name, host, port, webSocketPort } = serves;
  return new OwnBroker(name, async () => {
    // Loaded only if needed, to save memory.
    const { startBroker } = await import("../broker/embedded-broker.ts");
    return await startBroker({
      name,
      host,
      port,
      webSocketPort,
      keys,
      cluster,
      boards: boards.map((board) => board.name),
      log: (event) => log.debug({ broker: name }, event),
    });
  });
}

/** Reads the PEM files that a configuration names. */
export function readKeyTexts({ authority, certificate, privateKey }: NonNullable<BoardConfiguration["keys"]>): Keys {
  return {
    authority: readTextFile(authority),
    certificate: readTextFile(certificate),
    privateKey: readTextFile(privateKey),
  };
}

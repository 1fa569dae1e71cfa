/**
 * The drivers `relay` and `usb-relay`: relays on a board at a serial port. They are wired normally closed: an energised relay
 * cuts its cable. Opening the port heals all cables of the cutter.
 */

import { messageOf } from "../../../../device/errors.ts";
import type { Cable, Cutter } from "../../../../hardware/bench.ts";
import type { CutDirection } from "../../../../sim/network/network-types.ts";
import { slowAdvice } from "../../../base/patience.ts";
import { type CircuitState, CutterFailure, type CutterIdentity, type OpenCutter } from "../cutter.ts";
import type { CutterContext } from "../cutter-context.ts";
import { abortedAfter, callDevice, openMsMax, untilAborted } from "../deadline.ts";
import { adriftFirmware } from "./relay-adrift.ts";
import { standardFirmata } from "./relay-firmata.ts";
import type { RelayProtocol } from "./relay-protocol.ts";
import { connectSerial, type SerialConnection } from "./serial-port.ts";
import { lcusBoard } from "./usb-relay.ts";

/** The bench's settings of a cutter with one of these drivers. */
export type RelaySettings = Extract<Cutter, { driver: "relay" | "usb-relay" }>;

/**
 * Opens the cutter; resolves when the board has identified itself and all cables are whole.
 *
 * @throws {CutterFailure} if the board is missing or runs other firmware
 */
export async function openRelayCutter(
  settings: RelaySettings,
  { bench }: Pick<CutterContext, "bench">,
  signal: AbortSignal,
): Promise<OpenCutter> {
  const relays = new Relays(settings, bench.cables);
  try {
    await relays.identify(signal);
    return relays;
  } catch (error) {
    await relays.close();
    throw error;
  }
}

/** Identifies the relay firmware at this port, without switching a relay. @throws {CutterFailure} if it does not answer */
export async function identifyRelayFirmware(serialPort: string): Promise<CutterIdentity> {
  const relays = new Relays({ name: "relays", driver: "relay", firmware: "adrift", serialPort }, []);
  try {
    return await callDevice(serialPort, openMsMax, (signal) => relays.identify(signal));
  } finally {
    await relays.close();
  }
}

/** A board that may be unplugged and return. Every state is read from the board, never remembered. */
class Relays implements OpenCutter {
  readonly name: string;
  readonly healsByItself: boolean;
  readonly cutsOneWay = false;
  /** Names the board in messages. */
  readonly #title: string;
  readonly #protocol: RelayProtocol;
  readonly #channels: readonly number[];
  readonly #serialPort: string;
  /** The port, from the first call that needs it until a call fails or the board is unplugged. */
  #port: Promise<SerialConnection> | null = null;

  constructor(settings: RelaySettings, cables: readonly Cable[]) {
    const { name, serialPort } = settings;
    this.name = name;
    this.#title = `The cutter ${name} (${serialPort})`;
    this.#protocol = protocolOf(settings);
    this.healsByItself = this.#protocol.healsByItself;
    this.#channels = cables.filter(({ cutter }) => cutter.name === name).map((cable) => this.#channelOf(cable));
    this.#serialPort = serialPort;
  }

  async cut(cable: Cable, _direction: CutDirection, leaseMs: number, signal: AbortSignal): Promise<void> {
    const channel = this.#channelOf(cable);
    await this.#call(signal, (port) => this.#set(port, channel, leaseMs, signal));
  }

  async heal(cable: Cable, signal: AbortSignal): Promise<void> {
    const channel = this.#channelOf(cable);
    await this.#call(signal, (port) => this.#set(port, channel, 0, signal));
  }

  async read(cable: Cable, signal: AbortSignal): Promise<CircuitState> {
    const channel = this.#channelOf(cable);
    const isCut = await this.#call(signal, (port) => this.#protocol.isCut(port, channel, signal));
    if (isCut !== null) return isCut ? "both" : "whole";
    throw new CutterFailure(
      `${this.#title} cannot be read back, so the state of relay ${channel} is unknown. ${slowAdvice()}`,
    );
  }

  async identify(signal: AbortSignal): Promise<CutterIdentity> {
    return await this.#call(signal, (port) => this.#protocol.identify(port, signal));
  }

  async close(): Promise<void> {
    const port = await this.#port?.catch(() => null);
    await port?.close();
  }

  async #call<Result>(signal: AbortSignal, act: (port: SerialConnection) => Promise<Result>): Promise<Result> {
    this.#port ??= this.#open();
    // A board may need several calls' time to start, so the start continues when a call is aborted.
    const port = await untilAborted(this.#port, signal);
    return await this.#answerOf(act(port), port, signal);
  }

  /** Starts the board, and forgets its port when that fails or the port is closed, so that the next call starts it again. */
  #open(): Promise<SerialConnection> {
    const port = this.#start();
    const forget = (): void => {
      if (this.#port === port) this.#port = null;
    };
    port.then(({ closed }) => (closed.aborted ? forget() : closed.addEventListener("abort", forget)), forget);
    return port;
  }

  /** Opens the port, waits until the board answers, and heals its cables. */
  async #start(): Promise<SerialConnection> {
    const port = await connectSerial(this.#serialPort, this.#protocol.baudRate);
    const signal = abortedAfter(this.#protocol.startMsMax);
    await this.#answerOf(this.#protocol.start(port, signal, this.#channels), port, signal);
    for (const channel of this.#channels) await this.#answerOf(this.#set(port, channel, 0, signal), port, signal);
    return port;
  }

  /** Waits for an answer. After a failure it closes the port, and the next call opens it again. */
  async #answerOf<Answer>(answer: Promise<Answer>, port: SerialConnection, signal: AbortSignal): Promise<Answer> {
    try {
      return await untilAborted(answer, signal);
    } catch (error) {
      await port.close();
      const reason = signal.aborted ? "it does not answer" : messageOf(error);
      throw new CutterFailure(
        `${this.#title}: ${reason}. ${this.#protocol.advice}${signal.aborted ? ` ${slowAdvice()}` : ""}`,
      );
    }
  }

  async #set(port: SerialConnection, channel: number, leaseMs: number, signal: AbortSignal): Promise<void> {
    const isCut = await this.#protocol.set(port, channel, leaseMs, signal);
    if (isCut === null || isCut === leaseMs > 0) return;
    throw new Error(`it did not ${leaseMs > 0 ? "cut" : "heal"} with relay ${channel}`);
  }

  #channelOf({ name, cutter }: Cable): number {
    const { min, max, what } = this.#protocol.channels;
    const channel = Number(cutter.channel ?? Number.NaN);
    if (Number.isInteger(channel) && channel >= min && channel <= max) return channel;
    throw new CutterFailure(
      `The cable ${name}: ${cutter.name}:${cutter.channel ?? ""} is not ${what}. Write a channel from ${min} to ${max}.`,
    );
  }
}

function protocolOf(settings: RelaySettings): RelayProtocol {
  if (settings.driver === "usb-relay") return lcusBoard();
  return settings.firmware === "adrift" ? adriftFirmware : standardFirmata;
}

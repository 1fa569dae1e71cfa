/** The parts of a panel on an Arduino with Firmata, driven by johnny-five. */

import { EventEmitter, once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Firmata as FirmataClient } from "firmata-io";
import type * as five from "johnny-five";
import type { Panel, PanelPin } from "../../../hardware/model.ts";
import { type PanelPart, pinsOf } from "../../../hardware/panel.ts";
import { BenchFailure } from "../../base/bench.ts";
import { patient, slowAdvice } from "../../base/patience.ts";
import { standardFirmata } from "../cutters/relay/relay-firmata.ts";
import type { SerialConnection } from "../cutters/relay/serial-port.ts";
import type { PanelParts } from "./controls.ts";
import { Board, Button, Firmata, Led, Sensor, Servo } from "./johnny-five.ts";

/** The parts, while the Arduino answers. */
export type Arduino = PanelParts & {
  /** Aborted when it was unplugged or reset, or has stopped answering. */
  readonly lost: AbortSignal;
  /** Switches the LEDs off, and returns the needle to zero. The caller closes the port. */
  close(): Promise<void>;
};

/** A board that does not answer at this baud rate. */
export class NoFirmata extends BenchFailure {}

const systemReset = 0xff;
const setPinMode = 0xf4;
const pingEveryMs = 1_000;
const unansweredPingsMax = 5;
/** Until all pull-up resistors are on, the firmware reports buttons as pressed. */
const settleMs = 100;
/** Smaller changes are noise. */
const knobSteps = 128;

/**
 * Waits for the firmware, and sets up the parts. Resolves with `null` if the port is closed or the signal aborted first.
 *
 * @throws {BenchFailure} if the board does not run Firmata, or lacks a pin
 */
export async function openArduino(port: SerialConnection, panel: Panel, stop: AbortSignal): Promise<Arduino | null> {
  const ended = new AbortController();
  const lost = AbortSignal.any([port.closed, ended.signal]);
  const timer = setTimeout(() => ended.abort(), patient(standardFirmata.startMsMax));
  try {
    const signal = AbortSignal.any([lost, stop]);
    const { io, board } = await connect(port, ended, signal);
    checkPins(panel, io);
    return await createParts({ port, io, board, panel, ended, lost }, signal);
  } catch (error) {
    const isSilent = ended.signal.aborted;
    ended.abort();
    if (port.closed.aborted || stop.aborted) return null;
    if (!isSilent) throw error;
    throw new NoFirmata(
      "The board does not answer as Firmata does. In the Arduino IDE, upload File > Examples > Firmata > StandardFirmata to an " +
        "Uno R3, or the example of the library ConfigurableFirmata to an Uno R4, and close the serial monitor. If this is another device, name the panel's port. " +
        slowAdvice(),
    );
  } finally {
    clearTimeout(timer);
  }
}

async function connect(port: SerialConnection, ended: AbortController, signal: AbortSignal) {
  // Opening the port resets most boards. This repeats its request until the firmware has started; johnny-five asks once.
  await standardFirmata.start(port, signal, []);
  // Boards with a USB port of their own, such as the Leonardo, still have the settings of an earlier connection.
  await port.write(Uint8Array.of(systemReset));
  const line = Object.assign(new EventEmitter(), {
    write: (bytes: Uint8Array, done: () => void) => void port.write(bytes).then(done, () => undefined),
  });
  port.onBytes((bytes) => {
    try {
      line.emit("data", bytes);
    } catch {
      // The parser throws on some damaged messages.
      ended.abort();
    }
  });
  const io = new Firmata(line, { reportVersionTimeout: 0 });
  // The types of johnny-five lack `sigint`, so they refuse it in a literal argument.
  const options = { io, repl: false, debug: false, sigint: false };
  const board = new Board(options);
  await once(io, "ready", { signal });
  // `open` starts a timer in johnny-five that only `ready` clears, so it must come last.
  line.emit("open");
  return { io, board };
}

type Connected = {
  readonly port: SerialConnection;
  readonly io: FirmataClient;
  readonly board: five.Board;
  readonly panel: Panel;
  readonly ended: AbortController;
  readonly lost: AbortSignal;
};

async function createParts(connected: Connected, signal: AbortSignal): Promise<Arduino> {
  const { io, board, panel, ended, lost } = connected;
  const buttons = panel.buttons.map((pin) => createButton(connected, pin));
  const knobProbe = panel.knob === null ? null : createButton(connected, panel.knob);
  const leds = panel.leds.map((pin) => new Led({ board, pin: numberOf(pin, io) }));
  const servo = panel.servo === null ? null : new Servo({ board, pin: numberOf(panel.servo, io) });
  const light = (place: number, isLit: boolean): void => {
    const led = leds[place];
    if (led !== undefined && led.isOn !== isLit) led[isLit ? "on" : "off"]();
  };
  io.queryFirmware(() => undefined);
  await once(io, "queryfirmware", { signal });
  await sleep(settleMs, null, { signal });
  watchFirmware(connected);
  return {
    lost,
    onPress(listener) {
      for (const [place, button] of buttons.entries()) button.on("press", () => lost.aborted || listener(place));
    },
    onTurn: (listener) => knobProbe !== null && watchKnob(connected, knobProbe, listener),
    light,
    point: (degrees) => servo?.to(degrees),
    async close() {
      for (const place of leds.keys()) light(place, false);
      servo?.to(0);
      // The answer shows that the board has received everything before the request.
      io.queryFirmware(() => undefined);
      await once(io, "queryfirmware", { signal: lost }).catch(() => undefined);
      ended.abort();
    },
  };
}

function createButton({ io, board, lost }: Connected, wired: PanelPin): five.Button {
  const pin = numberOf(wired, io);
  const button = new Button({ board, pin, isPullup: true });
  // A pressed `Button` keeps a timer until it is released.
  lost.addEventListener("abort", () => io.emit(`digital-read-${pin}`, 1));
  return button;
}

/**
 * An analogue pin without a knob reads random values. So it begins as a button, which only a knob that is turned down can
 * pull low, and is measured from then on.
 */
function watchKnob({ port, io, board, panel, lost }: Connected, probe: five.Button, listener: (at: number) => void) {
  let sensor: five.Sensor | null = null;
  const measure = (): void => {
    if (sensor !== null || panel.knob === null || lost.aborted) return;
    // firmata-io does not send this mode, since analogue pins start in it.
    port.write(Uint8Array.of(setPinMode, numberOf(panel.knob, io), io.MODES.ANALOG)).catch(() => undefined);
    const highest = io.RESOLUTION.ADC ?? 1_023;
    sensor = new Sensor({ board, pin: panel.knob, freq: 50, threshold: (highest + 1) / knobSteps });
    sensor.on("change", () => listener((sensor?.value ?? 0) / highest));
    // Without a frequency, a `Sensor` stops its timer.
    lost.addEventListener("abort", () => Object.assign(sensor ?? {}, { freq: null }));
  };
  probe.on("press", measure);
  if ("isDown" in probe && probe.isDown === true) measure();
}

/** Ends the connection if the firmware restarts, which it announces with its version, or stops answering. */
function watchFirmware({ io, ended, lost }: Connected): void {
  let unanswered = 0;
  const timer = setInterval(() => {
    unanswered += 1;
    if (unanswered > unansweredPingsMax) ended.abort();
    else io.queryFirmware(() => undefined);
  }, pingEveryMs);
  io.on("queryfirmware", () => {
    unanswered = 0;
  });
  io.on("reportversion", () => ended.abort());
  lost.addEventListener("abort", () => clearInterval(timer));
}

/** Compares the bench's pins with those that the firmware reports. */
function checkPins(panel: Panel, io: FirmataClient): void {
  const { INPUT, OUTPUT, ANALOG, SERVO } = io.MODES;
  const modes: Record<PanelPart, readonly number[]> = {
    buttons: [INPUT],
    leds: [OUTPUT],
    knob: [INPUT, ANALOG],
    servo: [SERVO],
  };
  const used = new Map<number, PanelPin>();
  for (const { part, pin } of pinsOf(panel)) {
    const number = numberOf(pin, io);
    const advice = `Change "${part}" under "panel" in the bench's file.`;
    if (!modes[part].every((mode) => io.pins[number]?.supportedModes.includes(mode))) {
      throw new BenchFailure(`This board has no pin ${pin} for the panel's ${part}. ${advice}`);
    }
    if (used.has(number)) throw new BenchFailure(`On this board, ${pin} is pin ${used.get(number)}. ${advice}`);
    used.set(number, pin);
  }
}

/** Firmata's number of a pin, such as 14 for A0 on an Uno; -1 if the board has none. */
function numberOf(pin: PanelPin, { analogPins }: FirmataClient): number {
  return typeof pin === "number" ? pin : (analogPins[Number(pin.slice(1))] ?? -1);
}

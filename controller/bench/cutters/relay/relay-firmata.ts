/**
 * The protocol of StandardFirmata (https://github.com/firmata/protocol). It has no leases: a cut cable stays cut until the
 * controller heals it.
 */

import { adrift } from "../../../base/invocation.ts";
import type { RelayProtocol } from "./relay-protocol.ts";
import { ask, type SerialConnection } from "./serial-port.ts";

/** Commands, and the beginning and end of messages of variable length. */
const setPinMode = 0xf4;
/** Sets eight pins, the first of which is a multiple of eight. Older versions cannot set a single pin. */
const setEightPins = 0x90;
const messageStart = "\xf0";
const messageEnd = "\xf7";
const reportFirmware = "\x79";
const queryPinState = "\x6d";
const pinState = "\x6e";
const modeOutput = 1;

/** The firmware that most people know from the Arduino IDE. */
export const standardFirmata: RelayProtocol = {
  baudRate: 57_600,
  /** Pins 0 and 1 are the serial port. */
  channels: { min: 2, max: 19, what: "a pin of the board" },
  healsByItself: false,
  startMsMax: 12_000,
  advice:
    `Does it run StandardFirmata? For Adrift's own firmware ("${adrift} flash relay --port PORT") write "firmware: adrift" in the bench's file. ` +
    "Otherwise unplug it and plug it in again.",

  async start(port, signal) {
    await request(port, reportFirmware, reportFirmware, signal);
  },

  async identify(port, signal) {
    const [major, minor, ...name] = await request(port, reportFirmware, reportFirmware, signal);
    // Each character has two bytes, the second of which holds its highest bit.
    const text = String.fromCharCode(...name.filter((_, index) => index % 2 === 0)).replace(/\.ino$/, "");
    return {
      device: `${text || "a board without a name"} ${major}.${minor}`,
      remarks: [
        "It does not heal by itself: if this machine fails, cut cables stay cut until the next heal, or until the board loses power.",
        "Opening its port resets the board, which heals all cables for two seconds. Pin 13 blinks meanwhile: use it for no cable.",
      ],
    };
  },

  async set(port, pin, leaseMs, signal) {
    const eight = Array.from({ length: 8 }, (_, index) => pin - (pin % 8) + index);
    const states = await Promise.all(eight.map((each) => readPin(port, each, signal)));
    const levels = eight.map((each, index) => (each === pin ? leaseMs > 0 : states[index]?.isHigh));
    const bits = levels.reduce((sum, isHigh, index) => sum + (isHigh ? 2 ** index : 0), 0);
    const prepare = states[pin % 8]?.mode === modeOutput ? [] : [setPinMode, pin, modeOutput];
    await port.write(Uint8Array.of(...prepare, setEightPins + Math.floor(pin / 8), bits % 128, bits >> 7));
    return (await readPin(port, pin, signal)).isHigh;
  },

  isCut: async (port, pin, signal) => (await readPin(port, pin, signal)).isHigh,
};

async function readPin(port: SerialConnection, pin: number, signal: AbortSignal) {
  const name = String.fromCharCode(pin);
  const [mode, level] = await request(port, queryPinState + name, pinState + name, signal);
  return { mode, isHigh: mode === modeOutput && level === 1 };
}

/** Sends a message. Resolves with the data of the first message with this beginning. */
function request(
  port: SerialConnection,
  text: string,
  answer: string,
  signal: AbortSignal,
): Promise<readonly number[]> {
  const find = (received: string): readonly number[] | null => {
    const messages = received.split(messageEnd).slice(0, -1);
    const texts = messages.map((each) => each.slice(each.lastIndexOf(messageStart) + 1));
    const found = texts.find((each) => each.startsWith(answer));
    return found === undefined ? null : [...Buffer.from(found.slice(answer.length), "latin1")];
  };
  return ask(port, Buffer.from(messageStart + text + messageEnd, "latin1"), find, signal);
}

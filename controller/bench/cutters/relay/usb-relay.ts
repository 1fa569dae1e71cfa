/**
 * The protocol of LCUS relay boards: commands of four bytes. Boards that look the same report their state in one of three
 * ways, or not at all.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { abortedAfter } from "../deadline.ts";
import type { RelayProtocol } from "./relay-protocol.ts";
import { ask, type SerialConnection } from "./serial-port.ts";

const operations = { off: 0, on: 1, query: 5 } as const;
/** Requests the state of all relays. */
const queryAll = Uint8Array.of(0xff);
/** A board ignores a frame that closely follows another. */
const pauseMs = 100;
/** The longest answer, from a board with eight relays, takes 85 ms. The rest is for a busy machine. */
const answerMsMax = 800;
/** Longer than any call. */
const neverMs = 3_600_000;

/** A way to read a relay. `stateIn` is `null` until the answer is complete. */
type Dialect = {
  /** When a query without an answer is repeated, if not as usual. */
  readonly repeatMs?: number;
  query(channel: number): Uint8Array;
  stateIn(received: string, channel: number): boolean | null;
};

/** The known ways, in the order in which they are tried. */
export const dialects = {
  /** A line for each relay, such as `CH1: ON`. */
  lines: {
    query: () => queryAll,
    stateIn(received, channel) {
      const line = new RegExp(`^\\s*CH${channel}:\\s*(ON|OFF)\\s*\\n`, "gim");
      const state = [...received.matchAll(line)].at(-1)?.[1];
      return state === undefined ? null : state.toUpperCase() === "ON";
    },
  },
  /** A byte for each relay: 0 or 1. */
  bytes: {
    // The bytes of two answers could not be separated.
    repeatMs: neverMs,
    query: () => queryAll,
    stateIn(received, channel) {
      const states = Buffer.from(received, "latin1");
      return states.length >= channel && states.every((state) => state <= 1) ? states[channel - 1] === 1 : null;
    },
  },
  /** The command that leads to the relay's state. */
  frame: {
    query: (channel) => frame(channel, operations.query),
    stateIn(received, channel) {
      const has = (operation: number): boolean => Buffer.from(received, "latin1").includes(frame(channel, operation));
      return has(operations.on) === has(operations.off) ? null : has(operations.on);
    },
  },
} as const satisfies Readonly<Record<string, Dialect>>;

/** A board whose relays are numbered from 1. */
export function lcusBoard(): RelayProtocol {
  /** How the board has reported its state; `null` if it never has. If it then stops, it is faulty. */
  let dialect: Dialect | null = null;
  /** When the last frame was sent, or its answer received. */
  let lastAtMs = Number.NEGATIVE_INFINITY;

  async function afterPause<Result>(exchange: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    await sleep(Math.max(0, lastAtMs + pauseMs - performance.now()), null, { signal });
    try {
      return await exchange();
    } finally {
      lastAtMs = performance.now();
    }
  }

  function read(port: SerialConnection, { query, stateIn, repeatMs }: Dialect, channel: number, signal: AbortSignal) {
    return afterPause(() => ask(port, query(channel), (text) => stateIn(text, channel), signal, repeatMs), signal);
  }

  async function isCut(port: SerialConnection, channel: number, signal: AbortSignal): Promise<boolean | null> {
    return dialect === null ? null : await read(port, dialect, channel, signal);
  }

  /** Asks twice, because noise on the line can look like one answer. */
  async function speaks(port: SerialConnection, tried: Dialect, channel: number, signal: AbortSignal) {
    const once = () => read(port, tried, channel, AbortSignal.any([signal, abortedAfter(pauseMs + answerMsMax)]));
    return await once()
      .then(once)
      .then(
        () => true,
        () => false,
      );
  }

  return {
    baudRate: 9_600,
    channels: { min: 1, max: 8, what: "a relay of the board" },
    healsByItself: false,
    startMsMax: 8_000,
    advice:
      "Does it have all the relays that the bench's file names? Unplug it, which heals its cables, and plug it in again.",

    async start(port, signal, [own = 1]) {
      for (const tried of Object.values(dialects)) {
        // A board that does not know a frame may switch its relay, so this is one that is healed next.
        const channel = tried === dialects.frame ? own : 1;
        if (dialect === null && (await speaks(port, tried, channel, signal))) dialect = tried;
      }
    },

    async identify(port, signal) {
      // Writing fails if the board was unplugged.
      if ((await isCut(port, 1, signal)) === null) await afterPause(() => port.write(queryAll), signal);
      return {
        device: "an LCUS USB relay board",
        remarks: [
          ...(dialect === null
            ? ["It cannot be read back: only the carrier and the broker show whether a cable is cut."]
            : []),
          "It does not heal by itself: if this machine fails, cut cables stay cut until the next heal, or until the board is unplugged.",
        ],
      };
    },

    async set(port, channel, leaseMs, signal) {
      const isOn = leaseMs > 0;
      await afterPause(() => port.write(frame(channel, isOn ? operations.on : operations.off)), signal);
      const first = await isCut(port, channel, signal);
      // The first answer after a change may show the state before it.
      return first === isOn ? first : await isCut(port, channel, signal);
    },

    isCut,
  };
}

function frame(channel: number, operation: number): Buffer {
  const start = 0xa0;
  return Buffer.of(start, channel, operation, (start + channel + operation) & 0xff);
}

/**
 * Reads board statuses from a serial console, which also works for a board without a network. Retries while the line
 * is missing or unplugged, and ignores other output on it.
 */

import { stat } from "node:fs/promises";
import type { SerialPort } from "serialport";
import { messageOf } from "../../../device/errors.ts";
import { type ConsoleStatus, consoleLineBytesMax, decodeConsoleLine } from "../../../device/transport/console-codec.ts";
import { loadSerialPort } from "../../base/serial-library.ts";

export type { ConsoleStatus } from "../../../device/transport/console-codec.ts";

/** The line and the handlers. */
export type SerialConsoleSettings = {
  /** The controller's end of the line, such as `/dev/ttyUSB0`. */
  readonly path: string;
  /** Called for each status. */
  readonly onStatus: (status: ConsoleStatus) => void;
  /** Called with a message once the line becomes unreadable, and with `null` once it works again. */
  readonly onTrouble: (trouble: string | null) => void;
  /** How often a missing line is retried. */
  readonly retryMs?: number;
};

/** A line that is being read. */
export type SerialConsoleReader = {
  /** Closes the line. No handler is called afterwards. */
  close(): Promise<void>;
};

const baudRate = 115_200;
const defaultRetryMs = 1_000;

/** Starts reading, until closed. Never fails. */
export function readSerialConsole(settings: SerialConsoleSettings): SerialConsoleReader {
  const { path, onStatus, onTrouble, retryMs = defaultRetryMs } = settings;
  let port: SerialPort | null = null;
  let retry: NodeJS.Timeout | null = null;
  let isTroubled = false;
  let isClosed = false;

  function start(): void {
    open().catch((error: unknown) => {
      if (!isClosed) report(messageOf(error));
    });
  }

  async function open(): Promise<void> {
    const Port = await loadSerialPort();
    if (isClosed) return;
    const lines = new ConsoleLines();
    const opened = new Port({ path, baudRate, autoOpen: false });
    port = opened;
    opened.on("data", (bytes: Buffer) => {
      if (!isClosed) for (const status of lines.take(bytes)) onStatus(status);
    });
    // An unplugged port may emit both events, and one of them twice.
    opened.on("error", (error: Error) => onLost(opened, error.message));
    opened.on("close", () => onLost(opened, "it was unplugged"));
    opened.open((error) => {
      if (error !== null) onLost(opened, error.message);
      else if (isClosed) opened.close();
      else onRecovered();
    });
  }

  function onRecovered(): void {
    if (!isTroubled) return;
    isTroubled = false;
    onTrouble(null);
  }

  function onLost(lost: SerialPort, why: string): void {
    if (isClosed || port !== lost) return;
    port = null;
    if (lost.isOpen) lost.close();
    retry = setTimeout(start, retryMs).unref();
    report(`${why}. Retrying until it works.`);
  }

  function report(why: string): void {
    if (isTroubled) return;
    isTroubled = true;
    onTrouble(`The serial console at ${path} cannot be read: ${why}`);
  }

  /** Detects an unplugged port that emitted no event: its device file is gone. */
  async function checkDevice(): Promise<void> {
    const watched = port;
    if (watched?.isOpen !== true) return;
    const isThere = await stat(path).then(
      () => true,
      () => false,
    );
    if (!isThere) onLost(watched, "it was unplugged");
  }

  start();
  const checking = setInterval(() => void checkDevice(), retryMs).unref();
  return {
    async close() {
      isClosed = true;
      clearInterval(checking);
      if (retry !== null) clearTimeout(retry);
      const open = port;
      if (open?.isOpen === true) await new Promise<void>((resolve) => open.close(() => resolve()));
    },
  };
}

/** Extracts statuses from the bytes of a serial line, which may contain partial lines and noise. */
export class ConsoleLines {
  #rest = "";

  /** Adds bytes, and returns the statuses completed by them. */
  take(bytes: Uint8Array): readonly ConsoleStatus[] {
    const lines = (this.#rest + Buffer.from(bytes).toString("latin1")).split(/[\r\n]/);
    const last = lines.pop() ?? "";
    // Anything longer than a valid line is noise, up to the next line end.
    this.#rest = last.length > consoleLineBytesMax ? last.slice(0, consoleLineBytesMax + 1) : last;
    return lines.flatMap((line) => decodeConsoleLine(line) ?? []);
  }
}

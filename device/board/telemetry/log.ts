/** A board's log: lines of JSON on standard output. */

import { type DestinationStream, destination, type Logger, pino, stdTimeFunctions } from "pino";
import { printableLines } from "../../printable.ts";
import type { BoardConfiguration } from "../configuration/configuration.ts";

/** A board's logger. */
export type Log = Logger;

const standardOutput = 1;

/**
 * Opens the log of a board. Lines are written synchronously, so that the last one before an exit, which has the reason,
 * is not lost.
 */
export function createLog(
  level: BoardConfiguration["logLevel"],
  board: string,
  stream: DestinationStream = openStream(),
): Log {
  const formatters = { level: (label: string) => ({ level: label }) };
  // JSON leaves some control characters unescaped, and the log is read in terminals.
  const hooks = { streamWrite: printableLines };
  return pino({ level, base: { board }, timestamp: stdTimeFunctions.isoTime, formatters, hooks }, stream);
}

function openStream(): DestinationStream {
  const stream = destination({ dest: standardOutput, sync: true });
  // The board continues without a log if the reader is gone or the disk is full.
  stream.on("error", () => {});
  return stream;
}

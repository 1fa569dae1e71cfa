/** How `adrift watch` shows the boards: a table that is redrawn in place, or a line for each change. */

import { isDeepStrictEqual } from "node:util";
import { printable } from "../../../device/printable.ts";
import { painter } from "../../base/paint.ts";
import type { Stream } from "../../base/shell.ts";
import { terminal } from "../../base/terminal.ts";
import type { BoardRow } from "../../bench/cluster/board-table.ts";
import { sentenceOf, tableOf } from "./board-text.ts";

/** Writes the boards' status whenever it changes. */
export type Display = {
  show(lines: readonly BoardRow[]): void;
  /** Writes a sentence about what happened. */
  log(sentence: string): void;
  /** Leaves the last output on the terminal. */
  end(): void;
};

/** Redraws the table in place, with a single write so that it does not flicker. */
export function liveTable(out: Stream): Display {
  const paint = painter(out.isColoured);
  let drawn: readonly string[] = [];
  const log: string[] = [];
  return {
    log(sentence) {
      log.push(`${timeOfDay()} ${printable(sentence)}`.slice(0, out.columns));
      if (log.length > logLinesMax) log.shift();
    },
    show(lines) {
      const story = log.length === 0 ? [] : ["", ...log, ""];
      const table = [...tableOf(lines, paint, out.columns), ...story, paint("dim", footOf(lines))];
      if (isDeepStrictEqual(table, drawn)) return;
      const back = drawn.length === 0 ? "" : terminal.up(drawn.length);
      const rest = table.length < drawn.length ? terminal.clearRestOfScreen : "";
      out.write(
        `${back}${table.map((line) => `${terminal.toLineStart}${line}${terminal.clearRestOfLine}\n`).join("")}${rest}`,
      );
      drawn = table;
    },
    end() {
      // Removes the last line, which says how to quit.
      if (drawn.length > 0) out.write(terminal.up(1) + terminal.clearLine);
    },
  };
}

/** Writes a sentence with the time of day whenever a board's role, term, leader or presence changes. */
export function changesInWords(out: Stream): Display {
  return {
    ...changes(out, sentenceOf, (line) => `${timeOfDay()} ${printable(sentenceOf(line))}\n`),
    log: (sentence) => out.write(`${timeOfDay()} ${printable(sentence)}\n`),
  };
}

/** Writes a JSON object whenever a board changes, except for the time since it was last seen. */
export function jsonLines(out: Stream): Display {
  const keyOf = (line: BoardRow): string => JSON.stringify({ ...line, lastSeenMs: null });
  const boards = changes(out, keyOf, (line) => {
    const { board, presence, brokers, status, hasOtherKeys } = line;
    return `${JSON.stringify({ at: new Date().toISOString(), board, presence, brokers, status, hasOtherKeys })}\n`;
  });
  return { ...boards, log: (story) => out.write(`${JSON.stringify({ at: new Date().toISOString(), story })}\n`) };
}

/** The number of sentences below the table, the newest last. */
const logLinesMax = 8;

function timeOfDay(): string {
  return new Date().toTimeString().slice(0, 8);
}

function changes(
  out: Stream,
  keyOf: (line: BoardRow) => string,
  textOf: (line: BoardRow) => string,
): Omit<Display, "log"> {
  const keys = new Map<string, string>();
  return {
    show(lines) {
      for (const line of lines) {
        const key = keyOf(line);
        if (keys.get(line.board) === key) continue;
        keys.set(line.board, key);
        out.write(textOf(line));
      }
    },
    end: () => undefined,
  };
}

function footOf(lines: readonly BoardRow[]): string {
  return lines.length === 0 ? "No board has reported its status yet. Press q to quit." : "q quits";
}

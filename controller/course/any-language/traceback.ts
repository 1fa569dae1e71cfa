/** Finds the error and the learner's lines in what a program has written to standard error before it died. */

import { isAbsolute } from "node:path";
import { goHeadline, readGoReport } from "../../tester/programs/go-report.ts";
import { findOwnFile } from "./program-files.ts";

/** The report of an uncaught error. */
export type Traceback = {
  /** Example: `KeyError: 'term'`. */
  readonly error: string;
  /** The learner's lines, such as `raft.py:12`, the innermost call first. */
  readonly places: readonly string[];
  /** How many of the last lines belong to the report. */
  readonly length: number;
};

const pythonFrame = /^ {2}File "(.+)", line (\d+)/;
const otherFrame = /([^\s():]+\.[a-z]+):(\d+)/;
/** The line that names the error in Go, Java and Node.js. */
const headline = /^(?:panic: |fatal error: |Exception in thread |\w*Error\b.*: )/;

/** Reads lines whose paths are relative to `folder`. Returns `null` if they have no known form. */
export function readTraceback(lines: readonly string[], folder: string): Traceback | null {
  if (lines.some((line) => pythonFrame.test(line))) return readPython(lines, folder);
  const ofGo = readGo(lines, folder);
  if (ofGo !== null) return ofGo;
  const first = lines.findLastIndex((line) => headline.test(line));
  if (first === -1) return null;
  const report = lines.slice(first);
  const [error = ""] = report;
  return { error, places: placesIn(report, otherFrame, folder), length: report.length };
}

/** The first line that a text names, if it is the learner's. */
export function firstPlaceIn(text: string, folder: string): string | null {
  return placesIn([text], otherFrame, folder)[0] ?? null;
}

function readGo(lines: readonly string[], folder: string): Traceback | null {
  const first = lines.findLastIndex((line) => goHeadline.test(line));
  const report = first === -1 ? null : readGoReport(lines.slice(first), folder);
  if (report === null) return null;
  const error = report.sentences.join(" ");
  // The sentences of a race or a deadlock explain their other lines themselves.
  const [named = ""] = otherFrame.exec(report.sentences.at(1) ?? error) ?? [];
  const places = placesIn(report.places.length > 0 ? report.places : [named], otherFrame, folder);
  // The race detector draws a line above its report.
  const start = /^=+$/.test(lines[first - 1] ?? "") ? first - 1 : first;
  return { error, places, length: lines.length - start };
}

function readPython(lines: readonly string[], folder: string): Traceback {
  const report = lines.slice(Math.max(0, lines.lastIndexOf("Traceback (most recent call last):")));
  const lastFrame = report.findLastIndex((line) => pythonFrame.test(line));
  const error = report.slice(lastFrame).find((line) => !line.startsWith(" ")) ?? "";
  // Every traceback passes the learner's call of `node.run()`, which is never the mistake.
  const mainLoop = report.findIndex((line) => /adrift\.py", line \d+, in run$/.test(line));
  return {
    error,
    places: placesIn(report.slice(mainLoop + 1), pythonFrame, folder).toReversed(),
    length: report.length,
  };
}

function placesIn(lines: readonly string[], frame: RegExp, folder: string): readonly string[] {
  return lines.flatMap((line) => {
    const [, file, number] = frame.exec(line) ?? [];
    const own = file === undefined || isAbsolute(file) ? undefined : findOwnFile(folder, file);
    return own === undefined ? [] : [`${own}:${number}`];
  });
}

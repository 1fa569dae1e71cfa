/** Reads history files in our own format. `formats.ts` also reads Jepsen's. */

import { createReadStream } from "node:fs";
import { basename } from "node:path";
import { performance } from "node:perf_hooks";
import type { CheckOptions, Verdict } from "../check.ts";
import { withEvidence } from "../evidence.ts";
import { judgeWithLogs } from "../logs/logs.ts";
import { forEachLine, type Pieces, textsOf } from "./decode.ts";
import { parseEvent } from "./history.ts";
import { type History, HistoryBuilder } from "./operations.ts";

/**
 * Checks a history file.
 *
 * @throws HistoryError if the file is not a valid history, with the line; the error of `node:fs` if it cannot be
 * read.
 */
export async function checkHistoryFile(path: string, options: CheckOptions = {}): Promise<Verdict> {
  const history = await readHistory(createReadStream(path), basename(path));
  return withEvidence(judgeWithLogs(history, { nowMs: () => performance.now(), ...options }));
}

/**
 * Reads a history from the pieces of a file in UTF-8 or UTF-16, one event a line. Ignores empty lines.
 *
 * @param name The name of the file, for messages.
 * @throws HistoryError if it is not a valid history.
 */
export function readHistory(pieces: Pieces, name: string): Promise<History> {
  const place = `${name}, line`;
  return readEventLines(textsOf(pieces, place), place);
}

/** Reads a history from the decoded pieces of a file. */
export async function readEventLines(texts: AsyncIterable<string>, place: string): Promise<History> {
  const builder = new HistoryBuilder(place);
  await forEachLine(texts, place, (text, line) => {
    if (text.trim() !== "") builder.add(parseEvent(text, place, line), line);
  });
  return builder.finish();
}

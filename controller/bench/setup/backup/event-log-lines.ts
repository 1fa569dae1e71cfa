/** The lines of a backup that hold records. Each has its own checksum and place, so that a missing one can be named. */

import { endOf } from "../../../../device/backup/event-log-records.ts";
import type { Backup, Loss, PlacedPartition, Records } from "../../../../device/backup/index.ts";
import { crc32cOfText } from "../../../../device/crc32c.ts";
import type { EpochRange } from "../../../../device/partitions/log/ranges.ts";
import { Fields, parseObject } from "../../../../device/transport/fields.ts";
import { readEpochRange } from "../../../../device/transport/request-codec.ts";

/** A line in a file, or from a board. */
export type RecordLine = {
  readonly records: Records;
  /** Where it continues its partition. If the line before ends earlier, the offsets between are lost. 0 if not stated. */
  readonly fromOffset: number;
  /** Whether it marks the end of its partition. */
  readonly isLast: boolean;
  /** Only from a board: the offsets that it cannot supply. */
  readonly unreadable?: EpochRange;
};

const crcKey = ',"crc":';

/** Whether a line has records, rather than state. */
export function isRecordLine(line: string): boolean {
  return line.startsWith('{"log":');
}

/** Encodes a line of a file, with its line break. */
export function encodeLine({ records: { log, startOffset, batches }, fromOffset, isLast }: RecordLine): string {
  const content = { log, startOffset, fromOffset, batches: Buffer.from(batches).toString("base64") };
  return `${withCrc(JSON.stringify(isLast ? { ...content, isLast } : content).slice(0, -1))}\n`;
}

/** Whether a line is as `encodeLine` wrote it. */
export function hasValidCrc(line: string): boolean {
  return line === withCrc(line.slice(0, line.lastIndexOf(crcKey)));
}

/** Decodes a line. Throws if it is malformed. */
export function decodeLine(line: string): RecordLine {
  return parse(parseObject(line), (fields) => ({
    records: {
      log: fields.matching("log", /^\d+-\d+$/, "a topic's id and a partition"),
      startOffset: fields.whole("startOffset"),
      batches: Buffer.from(fields.asciiText("batches"), "base64"),
    },
    fromOffset: fields.has("fromOffset") ? fields.whole("fromOffset") : 0,
    isLast: fields.has("isLast"),
    ...(fields.has("unreadable") && { unreadable: readEpochRange(fields.object("unreadable")) }),
  }));
}

/** Verifies the batches in the lines of a file, and finds what they lack. `isDamaged`: any line may be missing. */
export function summarize(
  lines: Iterable<RecordLine>,
  partitions: readonly PlacedPartition[],
  isDamaged: boolean,
): Pick<Backup, "ends" | "losses"> {
  const ends = new Map<string, number>();
  const complete = new Set<string>();
  const losses: Loss[] = [];
  for (const { records, fromOffset, isLast } of lines) {
    const { log, startOffset } = records;
    const expectedOffset = Math.max(ends.get(log) ?? 0, startOffset);
    if (fromOffset > expectedOffset) losses.push({ log, fromOffset: expectedOffset, endOffset: fromOffset });
    ends.set(log, Math.max(expectedOffset, endOf(records)));
    if (isLast || !isDamaged) complete.add(log);
  }
  for (const { log } of partitions) {
    if (!complete.has(log)) losses.push({ log, fromOffset: ends.get(log) ?? 0, endOffset: null });
  }
  return { ends, losses };
}

/** Reads the fields of a line. Throws if one is wrong. */
export function parse<Value>(object: ReturnType<typeof parseObject>, read: (fields: Fields) => Value): Value {
  const fields = new Fields(object ?? {});
  const value = read(fields);
  if (fields.problem !== null) throw new Error(fields.problem);
  return value;
}

function withCrc(start: string): string {
  return `${start}${crcKey}${crc32cOfText(start, 0)}}`;
}

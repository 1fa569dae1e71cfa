/** The file of `adrift backup`: lines of JSON between a label and a checksum. See `docs/reference/backups.md`. */

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { endOf } from "../../../device/backup/event-log-records.ts";
import { type Backup, partitionsOf, type Records } from "../../../device/backup/index.ts";
import { messageOf } from "../../../device/errors.ts";
import { parseFounding } from "../../../device/founding.ts";
import { createMachineHost, type MachineHost } from "../../../device/machine/host.ts";
import { contentOfSnapshot, formatMax } from "../../../device/machine/labels.ts";
import { createMachines } from "../../../device/machine/machines.ts";
import { Fields, parseObject } from "../../../device/transport/fields.ts";
import { readBytes } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";

const label = 8;
const lastLineBytes = "sha256 \n".length + 64;
const stepBytes = 1_024 * 1_024;

/** Creates the machines of a board, for the state of a backup. */
export function emptyMachines(): MachineHost {
  return createMachineHost({ machines: createMachines, isComplete: true });
}

/** The lines before those from the boards. */
export function firstLines(cluster: string, timeMs: number): string {
  return `adrift-backup ${label}\n${JSON.stringify({ cluster, timeMs })}\n`;
}

/** The line that follows these bytes of a file. */
export function lastLine(path: string, lengthBytes: number): string {
  const hash = createHash("sha256");
  for (const chunk of chunksOf(path, lengthBytes)) hash.update(chunk);
  return `sha256 ${hash.digest("hex")}\n`;
}

/** Verifies a whole file, and loads its state. The records stay in the file. @throws {UserError} if it is not intact */
export function readBackupFile(path: string): Backup {
  const stat = statSync(path);
  const [, found] = /^adrift-backup (\d+)\s/.exec(stat.isFile() ? readBytes(path, 0, 32).toString("latin1") : "") ?? [];
  if (found === undefined) {
    throw new UserError(`${path} is not a backup. Name an unchanged file of the command "backup", or a data folder.`);
  }
  if (Number(found) > label) throw new UserError(`${path} has format ${found}. ${updateAdvice}`);
  const lengthBytes = Math.max(0, stat.size - lastLineBytes);
  if (readBytes(path, lengthBytes, lastLineBytes).toString("latin1") !== lastLine(path, lengthBytes)) {
    throw new UserError(
      `${path} is incomplete or damaged: its checksum is wrong. Copy it again without converting its line ends, or use another backup.`,
    );
  }
  return readContent(path, lengthBytes);
}

/** Loads the lines in the first bytes of a file, whose checksum is not verified. */
export function readContent(path: string, lengthBytes: number): Backup {
  try {
    const lines = linesOf(path, lengthBytes);
    const [, made = "", moment = "", head = ""] = Array.from({ length: 4 }, () => lines.next().value ?? "");
    const origin = parse({ ...parseObject(made), ...parseObject(moment) }, (fields) => ({
      cluster: fields.name("cluster"),
      timeMs: fields.whole("timeMs"),
      founding: fields.has("founding") ? parseFounding(fields.value("founding")) : null,
      index: fields.whole("index"),
      term: fields.whole("term"),
    }));
    const { format } = contentOfSnapshot(head);
    if (format > formatMax) throw new Error(`its state has format ${format}`);
    const machines = emptyMachines();
    const restore = machines.restore();
    const ends = new Map<string, number>();
    let data = head;
    for (const line of lines) {
      const records = recordsIn(line);
      if (records === null) {
        restore({ data, isLast: false });
        data = line;
      } else ends.set(records.log, Math.max(ends.get(records.log) ?? 0, endOf(records)));
    }
    restore({ data, isLast: true });
    return {
      origin,
      machines,
      ends,
      losses: partitionsOf(machines).flatMap(({ log }) =>
        ends.has(log) ? [] : [{ log, fromOffset: 0, endOffset: null }],
      ),
      *readRecords(visit) {
        for (const line of linesOf(path, lengthBytes)) {
          const records = recordsIn(line);
          if (records !== null) yield* visit(records);
        }
      },
    };
  } catch (error) {
    throw new UserError(`${path} has content that this version cannot read (${messageOf(error)}). ${updateAdvice}`);
  }
}

const updateAdvice = "Install the version of Adrift that wrote it, or a later one.";

function recordsIn(line: string): Records | null {
  if (!line.startsWith('{"log":')) return null;
  return parse(parseObject(line), (fields) => ({
    log: fields.matching("log", /^\d+-\d+$/, "a topic's id and a partition"),
    startOffset: fields.whole("startOffset"),
    batches: Buffer.from(fields.asciiText("batches"), "base64"),
  }));
}

function parse<Value>(object: ReturnType<typeof parseObject>, read: (fields: Fields) => Value): Value {
  const fields = new Fields(object ?? {});
  const value = read(fields);
  if (fields.problem !== null) throw new Error(fields.problem);
  return value;
}

function* linesOf(path: string, lengthBytes: number): Generator<string, void> {
  let rest = "";
  for (const chunk of chunksOf(path, lengthBytes)) {
    const lines = (rest + chunk.toString("latin1")).split("\n");
    rest = lines.pop() ?? "";
    yield* lines;
  }
}

function* chunksOf(path: string, lengthBytes: number): Generator<Buffer> {
  for (let at = 0; at < lengthBytes; at += stepBytes) yield readBytes(path, at, Math.min(stepBytes, lengthBytes - at));
}

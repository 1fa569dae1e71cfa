/** The file of `adrift backup`: lines of JSON between a label and a checksum. See `docs/internals/encodings.md`. */

import { createHash } from "node:crypto";
import { appendFileSync, statSync, writeFileSync } from "node:fs";
import { type Backup, partitionsOf } from "../../../../device/backup/index.ts";
import { parseIdentity } from "../../../../device/cluster-identity.ts";
import { messageOf } from "../../../../device/errors.ts";
import { createMachineHost, type MachineHost } from "../../../../device/machine/host.ts";
import { contentOfSnapshot, formatMax } from "../../../../device/machine/labels.ts";
import { createMachines } from "../../../../device/machine/machines.ts";
import { parseObject } from "../../../../device/transport/fields.ts";
import { readBytes } from "../../../base/file-system.ts";
import { UserError } from "../../../base/shell.ts";
import { decodeLine, hasValidCrc, isRecordLine, parse, type RecordLine, summarize } from "./event-log-lines.ts";

const label = 8;
const unsetDigest = "0".repeat(64);
const lastLineBytes = "sha256 \n".length + 64;
const stepBytes = 1_024 * 1_024;

/** Creates the machines of a board, for the state of a backup. */
export function emptyMachines(): MachineHost {
  return createMachineHost({ machines: createMachines, isComplete: true });
}

/** The lines before those from the boards. `sealFile` completes them. */
export function firstLines(cluster: string, timeMs: number): string {
  return `adrift-backup ${label}\n${JSON.stringify({ cluster, timeMs, stateSha256: unsetDigest })}\n`;
}

/** Writes both checksums into a file that has all other lines. */
export function sealFile(path: string): void {
  const { size } = statSync(path);
  const [, made = ""] = linesOf(path, size);
  const sealed = JSON.stringify({ ...parseObject(made), stateSha256: digestsOfState(path, size).computed });
  writeFileSync(path, `adrift-backup ${label}\n${sealed}`, { flag: "r+" });
  appendFileSync(path, lastLine(path, size), { flush: true });
}

/** The line that follows these bytes of a file. */
export function lastLine(path: string, lengthBytes: number): string {
  const hash = createHash("sha256");
  for (const chunk of chunksOf(path, lengthBytes)) hash.update(chunk);
  return `sha256 ${hash.digest("hex")}\n`;
}

/**
 * Verifies a whole file, and loads its state. The records stay in the file. With `isPartial`, damaged records count as losses.
 * @throws {UserError} for any other damage
 */
export function readBackupFile(path: string, isPartial = false): Backup {
  const stat = statSync(path);
  const [, found] = /^adrift-backup (\d+)\s/.exec(stat.isFile() ? readBytes(path, 0, 32).toString("latin1") : "") ?? [];
  if (found === undefined) {
    throw new UserError(`${path} is not a backup. Name an unmodified file that "backup" wrote, or a data directory.`);
  }
  if (Number(found) > label) throw new UserError(`${path} has format ${found}. ${updateAdvice}`);
  const lengthBytes = Math.max(0, stat.size - lastLineBytes);
  const isIntact = readBytes(path, lengthBytes, lastLineBytes).toString("latin1") === lastLine(path, lengthBytes);
  if (isIntact) return readContent(path, lengthBytes);
  const { stored, computed } = digestsOfState(path, stat.size);
  if (stored === computed && isPartial) return readContent(path, stat.size, true);
  const lastResort = stored === computed ? " To restore its state and its intact records, add --partial." : "";
  throw new UserError(
    `${path} is incomplete or damaged: its checksum is wrong. Copy it again without converting its line ends, or use another backup.${lastResort}`,
  );
}

/** Loads the lines in the first bytes of a file, whose checksum is not verified. */
export function readContent(path: string, lengthBytes: number, isDamaged = false): Backup {
  function* recordLines(): Generator<RecordLine, void> {
    for (const line of linesOf(path, lengthBytes)) {
      if (isDamaged ? hasValidCrc(line) : isRecordLine(line)) yield decodeLine(line);
    }
  }
  try {
    const lines = linesBeforeRecords(path, lengthBytes);
    const [, made = "", moment = "", head = ""] = Array.from({ length: 4 }, () => lines.next().value ?? "");
    const origin = parse({ ...parseObject(made), ...parseObject(moment) }, (fields) => ({
      cluster: fields.name("cluster"),
      timeMs: fields.whole("timeMs"),
      founding: fields.has("founding") ? parseIdentity(fields.value("founding")) : null,
      index: fields.whole("index"),
      term: fields.whole("term"),
    }));
    const { format } = contentOfSnapshot(head);
    if (format > formatMax) throw new Error(`its state has format ${format}`);
    const machines = emptyMachines();
    const restore = machines.restore();
    let data = head;
    for (const line of lines) {
      restore({ data, isLast: false });
      data = line;
    }
    restore({ data, isLast: true });
    return {
      origin,
      machines,
      ...summarize(recordLines(), partitionsOf(machines), isDamaged),
      *readRecords(visit) {
        for (const { records } of recordLines()) yield* visit(records);
      },
    };
  } catch (error) {
    throw new UserError(`${path} has content that this version cannot read (${messageOf(error)}). ${updateAdvice}`);
  }
}

const updateAdvice = "Install the version of Adrift that wrote it, or a later one.";

/** The checksum of all between the label and the records. Files of version 0.4.0 store none. */
function digestsOfState(path: string, lengthBytes: number): { readonly stored: unknown; readonly computed: string } {
  const lines = linesBeforeRecords(path, lengthBytes);
  lines.next();
  const { stateSha256: stored, ...made } = parseObject(lines.next().value ?? "") ?? {};
  const hash = createHash("sha256").update(`${JSON.stringify(made)}\n`);
  for (const line of lines) hash.update(`${line}\n`);
  return { stored, computed: hash.digest("hex") };
}

function* linesBeforeRecords(path: string, lengthBytes: number): Generator<string, void> {
  for (const line of linesOf(path, lengthBytes)) {
    if (isRecordLine(line) || line.startsWith("sha256 ")) return;
    yield line;
  }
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

/** Images of cards as files: plain (`.img`) or packed (`.img.xz`). */

import { randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "../../../../device/errors.ts";
import { UserError } from "../../../base/shell.ts";
import { endOfPartitions, findBootPartition, type Partition } from "./partition-table.ts";
import { readSystem, type StockSystem } from "./system.ts";
import { openImageFile } from "./target.ts";
import { runTool, streamTool, ToolError } from "./tools.ts";

/** An image that can be read several times. */
export type ImageFile = {
  readonly name: string;
  /** Unpacked. */
  readonly sizeBytes: number;
  readonly bootPartition: Partition;
  readonly system: StockSystem;
  /** The image from its beginning, in large blocks. Throws a `UserError` if the file proves damaged. */
  blocks(): AsyncIterable<Buffer>;
};

const sectorBytes = 512;
const blockBytes = 4 << 20;
const xzMark = Buffer.from([0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00]);

/**
 * Checks what can be known without unpacking all of it.
 *
 * @param name for messages
 * @throws {UserError} if it is no image of a system that can become a board, or is cut off
 */
export async function openImage(path: string, name: string): Promise<ImageFile> {
  const isPacked = (await readStart(path, name)).equals(xzMark);
  const sizeBytes = isPacked ? await unpackedSize(path, name) : (await stat(path)).size;
  const blocks = (): AsyncIterable<Buffer> => blocksOf(read(path, name, isPacked));
  let firstSector: Uint8Array = new Uint8Array();
  for await (const block of blocks()) {
    firstSector = block.subarray(0, sectorBytes);
    break;
  }
  const bootPartition = findBootPartition(firstSector, name);
  if (sizeBytes < endOfPartitions(firstSector, name)) throw cutOff(name);
  return { name, sizeBytes, bootPartition, system: await systemIn(blocks(), bootPartition, name), blocks };
}

/** Reads the system from a copy of the boot partition, because mtools cannot read a packed image. */
async function systemIn(
  blocks: AsyncIterable<Buffer>,
  { startBytes, sizeBytes }: Partition,
  name: string,
): Promise<StockSystem> {
  const copy = await openImageFile(join(tmpdir(), `adrift-${randomUUID()}`), name);
  try {
    let at = 0;
    for await (const block of blocks) {
      await copy.write(at, block);
      at += block.length;
      if (at >= startBytes + sizeBytes) break;
    }
    return await readSystem({ name, path: copy.path, startBytes });
  } finally {
    await copy.close();
  }
}

async function readStart(path: string, name: string): Promise<Buffer> {
  // Opening a named pipe would wait for a writer.
  const kind = await stat(path).catch(() => null);
  if (kind !== null && !kind.isFile()) {
    throw new UserError(`${name} is ${kind.isDirectory() ? "a folder" : "a device"}: --image takes an image file.`);
  }
  if (/\.(gz|zip)$/i.test(name)) {
    throw new UserError(`${name} must be unpacked first: --image takes .img and .img.xz files.`);
  }
  const file = await open(path, "r").catch((error: unknown) => {
    throw new UserError(`${name} cannot be read: ${messageOf(error)}.`);
  });
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(xzMark.length));
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}

async function unpackedSize(path: string, name: string): Promise<number> {
  const listing = await runTool(["xz", "--robot", "--list", path]).catch((error: unknown) => {
    // The list is at the end of the file.
    throw error instanceof ToolError ? cutOff(name) : error;
  });
  return Number(/^totals\t\d+\t\d+\t\d+\t(\d+)/m.exec(listing)?.[1]);
}

async function* read(path: string, name: string, isPacked: boolean): AsyncIterable<Uint8Array> {
  try {
    yield* isPacked
      ? streamTool(["xz", "--decompress", "--stdout", path])
      : (createReadStream(path, { highWaterMark: blockBytes }) as AsyncIterable<Uint8Array>);
  } catch (error) {
    if (error instanceof UserError) throw error;
    throw new UserError(`${name} is damaged (${messageOf(error)}). Download it again.`);
  }
}

/** Joins small chunks: drives write large blocks faster. */
async function* blocksOf(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Buffer> {
  let parts: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of chunks) {
    parts.push(chunk);
    length += chunk.length;
    if (length < blockBytes) continue;
    const joined = Buffer.concat(parts);
    yield joined.subarray(0, blockBytes);
    parts = [joined.subarray(blockBytes)];
    length -= blockBytes;
  }
  if (length > 0) yield Buffer.concat(parts);
}

function cutOff(name: string): UserError {
  return new UserError(`${name} is cut off: its end is missing. Download it again.`);
}

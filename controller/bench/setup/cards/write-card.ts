/**
 * Writes cards: an image, the same on all of them, and each board's own files; and verifies both by reading them back.
 *
 * The first sector, with the partition table, is written last. A card whose writing was interrupted boots nothing, and can be
 * written again.
 */

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import { UserError } from "../../../base/shell.ts";
import { type BootPartition, type CardFile, holdsFiles, listRoot, removeFiles, writeFiles } from "./boot-partition.ts";
import { type FormerBoard, readFormerBoard } from "./former-board.ts";
import type { ImageFile } from "./image-file.ts";
import { findBootPartition, type Partition } from "./partition-table.ts";
import { readSystem, type StockSystem } from "./system.ts";
import type { Target } from "./target.ts";

/** A card to write. */
export type CardToWrite = {
  readonly target: Target;
  /** The board's files for the boot partition of this system. */
  readonly filesFor: (system: StockSystem) => readonly CardFile[];
  /** Called when the card can no longer boot as its former board. */
  readonly onErased?: () => void;
  /** Called when the card is about to become one that boots as the board. */
  readonly onReady: (system: StockSystem) => void;
};

/** Receives the present step and its progress from 0 to 1, if known. If it throws a `UserError`, the writing stops. */
export type CardProgress = (step: "write" | "verify" | "files", part: number | null) => void;

/** How the writing of a card ended. */
export type CardResult = { readonly target: Target; readonly failure: UserError | null };

const sectorBytes = 512;
/** The page cache accepts gigabytes at once, so progress counts only flushed bytes. A slow card needs seconds for these. */
const unflushedBytesMax = 32 << 20;

/**
 * Writes an image and the boards' files to several cards in parallel. A card that fails does not stop the others.
 *
 * @throws {UserError} if the image proves damaged: then none of the cards is usable
 */
export async function writeCards(
  cards: readonly CardToWrite[],
  image: ImageFile,
  onProgress: CardProgress,
): Promise<readonly CardResult[]> {
  const failures = new Map<CardToWrite, UserError>();
  const onEach = async (act: (card: CardToWrite) => Promise<void>): Promise<void> => {
    const remaining = cards.filter((card) => !failures.has(card));
    const attempts = remaining.map(async (card) => {
      const failure = await failureOf(act(card));
      if (failure !== null) failures.set(card, failure);
    });
    await Promise.all(attempts);
  };

  // From here to the last step the card has no partition table.
  await onEach(async ({ target, onErased }) => {
    await target.write(0, new Uint8Array(sectorBytes));
    await target.flush();
    onErased?.();
  });
  const hash = createHash("sha256");
  let firstSector = new Uint8Array();
  let at = 0;
  let flushedBytes = 0;
  for await (const block of image.blocks()) {
    if (at === 0) {
      firstSector = Uint8Array.from(block.subarray(0, sectorBytes));
      block.fill(0, 0, sectorBytes);
    }
    hash.update(block);
    await onEach(({ target }) => target.write(at, block));
    at += block.length;
    if (at - flushedBytes >= unflushedBytesMax || at >= image.sizeBytes) {
      await onEach(({ target }) => target.flush());
      flushedBytes = at;
    }
    onProgress("write", flushedBytes / image.sizeBytes);
  }
  const written = hash.digest("hex");
  await onEach(async ({ target }) => {
    const found = await hashOf(target, image.sizeBytes, (part) => onProgress("verify", part));
    if (found !== written) throw differs(target);
  });
  await onEach(async ({ target, filesFor, onReady }) => {
    onProgress("files", null);
    await putFiles(bootOf(target, image.bootPartition), target, filesFor(image.system));
    onReady(image.system);
    await target.write(0, firstSector);
    await target.flush();
    if (!(await readFirstSector(target)).equals(firstSector)) throw differs(target);
    await target.finish();
  });
  return cards.map((card) => ({ target: card.target, failure: failures.get(card) ?? null }));
}

/** Like `addFiles`, for several cards in parallel. A card that fails does not stop the others. */
export function addFilesToCards(cards: readonly CardToWrite[]): Promise<readonly CardResult[]> {
  return Promise.all(cards.map(async (card) => ({ target: card.target, failure: await failureOf(addFiles(card)) })));
}

/** The failure of work on a card; `null` without one. Rethrows internal errors. */
function failureOf(work: Promise<void>): Promise<UserError | null> {
  return work.then(
    () => null,
    (error: unknown) => (error instanceof UserError ? error : Promise.reject(error)),
  );
}

/** Adds a board's files to a card that has a system. Nothing else on it changes. @throws {UserError} */
export async function addFiles({ target, filesFor, onErased, onReady }: CardToWrite): Promise<void> {
  const boot = bootOf(target, findBootPartition(await readFirstSector(target), target.name));
  const system = await readSystem(boot);
  const files = filesFor(system);
  onReady(system);
  await putFiles(boot, target, files);
  onErased?.();
  await target.finish();
}

/** Reads the system of a drive without opening it for writing; `null` if that is not allowed. @throws {UserError} */
export async function readDriveSystem(path: string): Promise<StockSystem | null> {
  const boot = await findDriveBoot(path);
  return boot && (await readSystem(boot));
}

/** The board whose card is in a drive; `null` if it is no board's, or cannot be read. */
export async function readDriveBoard(path: string): Promise<FormerBoard | null> {
  const boot = await findDriveBoot(path).catch((error: unknown) =>
    error instanceof UserError ? null : Promise.reject(error),
  );
  return boot && (await readFormerBoard(boot));
}

async function findDriveBoot(path: string): Promise<BootPartition | null> {
  const firstSector = await buffer(createReadStream(path, { end: sectorBytes - 1 })).catch(() => null);
  return firstSector && bootOf({ name: path, path }, findBootPartition(firstSector, path));
}

function bootOf({ name, path }: Pick<Target, "name" | "path">, { startBytes }: Partition): BootPartition {
  return { name, path, startBytes };
}

async function putFiles(boot: BootPartition, target: Target, files: readonly CardFile[]): Promise<void> {
  const older = (await listRoot(boot)).filter((name) => name === "adrift" || name === "adrift-failed.txt");
  await removeFiles(boot, older);
  await writeFiles(boot, files);
  await target.flush();
  if (!(await holdsFiles(boot, files))) throw differs(target);
}

function readFirstSector(target: Target): Promise<Buffer> {
  return buffer(target.read(0, sectorBytes));
}

async function hashOf(target: Target, sizeBytes: number, onProgress: (part: number) => void): Promise<string> {
  const hash = createHash("sha256");
  let at = 0;
  for await (const bytes of target.read(0, sizeBytes)) {
    hash.update(bytes);
    at += bytes.length;
    onProgress(at / sizeBytes);
  }
  return hash.digest("hex");
}

function differs({ name }: Target): UserError {
  return new UserError(
    `${name} does not hold what was written to it: the card is worn out, or smaller than it says. Take another one.`,
  );
}

/** The boot partition (FAT) of a card or an image, read and written by mtools, which needs no mount. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { UserError } from "../../../base/shell.ts";
import { runTool, ToolError } from "./tools.ts";

/** Where a boot partition is. */
export type BootPartition = {
  /** What messages call the card or image. */
  readonly name: string;
  readonly path: string;
  readonly startBytes: number;
};

/** A file, by its path on the boot partition. */
export type CardFile = { readonly path: string; readonly content: Uint8Array };

/** The names in the partition's root folder. @throws {UserError} if it holds no FAT file system */
export async function listRoot(boot: BootPartition): Promise<readonly string[]> {
  const listing = await mtools(boot, "mdir", "-b", "::/");
  return listing.split("\n").flatMap((line) => /^::\/([^/]+)\/?$/.exec(line)?.[1] ?? []);
}

/** The content of a file that is there. @throws {UserError} */
export function readBytes(boot: BootPartition, name: string): Promise<Uint8Array> {
  return withFolder(async (folder) => {
    await mtools(boot, "mcopy", "-n", `::/${name}`, join(folder, name));
    return readFileSync(join(folder, name));
  });
}

/** The text of a file; empty if it is missing or unreadable. @throws {UserError} if mtools is not installed */
export function readText({ path, startBytes }: BootPartition, name: string): Promise<string> {
  return runTool(["mtype", "-i", `${path}@@${startBytes}`, `::/${name}`]).catch((error: unknown) =>
    error instanceof ToolError ? "" : Promise.reject(error),
  );
}

/** The free bytes, with those of a folder that will be removed if it is there. @throws {UserError} */
export async function roomFor(boot: BootPartition, folder: string): Promise<number> {
  const isThere = (await listRoot(boot)).includes(folder);
  const listing = await mtools(boot, "mdir", ...(isThere ? ["-/", `::/${folder}`] : ["::/"]));
  const [, used = "", free = ""] = /(?:([\d ]+) bytes\n)?([\d ]+) bytes free/.exec(listing) ?? [];
  return Number(free.replaceAll(" ", "")) + (isThere ? Number(used.replaceAll(" ", "")) : 0);
}

/** Removes files and folders that are there. @throws {UserError} */
export async function removeFiles(boot: BootPartition, names: readonly string[]): Promise<void> {
  if (names.length > 0) await mtools(boot, "mdeltree", ...onPartition(names));
}

/** Writes files in the order in which they are given, over older ones. @throws {UserError} if they do not fit */
export async function writeFiles(boot: BootPartition, files: readonly CardFile[]): Promise<void> {
  await withFolder(async (folder) => {
    for (const { path, content } of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), content);
    }
    await mtools(boot, "mcopy", "-s", "-o", "-Q", ...topNames(files).map((name) => join(folder, name)), "::/");
  });
}

/** Whether the partition holds these files. @throws {UserError} if they cannot be read */
export function holdsFiles(boot: BootPartition, files: readonly CardFile[]): Promise<boolean> {
  return withFolder(async (folder) => {
    await mtools(boot, "mcopy", "-s", "-n", "-Q", ...onPartition(topNames(files)), folder);
    return files.every(({ path, content }) => readFileSync(join(folder, path)).equals(content));
  });
}

function onPartition(names: readonly string[]): readonly string[] {
  return names.map((name) => `::/${name}`);
}

function topNames(files: readonly CardFile[]): readonly string[] {
  return [...new Set(files.map(({ path }) => path.replace(/\/.*/, "")))];
}

/** Gives `act` an empty folder that only this user can read: the files of a board include its keys. */
async function withFolder<Result>(act: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), "adrift-boot-"));
  try {
    return await act(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function mtools({ name, path, startBytes }: BootPartition, program: string, ...args: string[]): Promise<string> {
  try {
    return await runTool([program, "-i", `${path}@@${startBytes}`, ...args]);
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    throw new UserError(
      `The boot partition of ${name} cannot be used (${error.message}). Take a fresh image of Raspberry Pi OS Lite (64-bit).`,
    );
  }
}

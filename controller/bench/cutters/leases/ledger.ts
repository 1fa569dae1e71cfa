/**
 * The ledger: the cuts made by all processes of this user, on disk. An entry is written before the device cuts, and removed
 * after the device has confirmed the heal. If the owner dies, its entries say what to heal and how to reach the device.
 *
 * Each entry is one file, so that processes do not write to the same file and damage affects one entry only. A lease is
 * renewed by the file's modification time, which needs no disk space and cannot damage the entry.
 */

import { randomBytes } from "node:crypto";
import { readdir, readFile, stat, utimes } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { Folder, makeFolder } from "../../../../device/board/disk/folder.ts";
import { isAlive, type ProcessIdentity } from "../../../../device/board/disk/process-identity.ts";
import { platform } from "../../../../device/board/platform.ts";
import { crc32c } from "../../../../device/crc32c.ts";
import { errorCode, messageOf } from "../../../../device/errors.ts";
import { privacyAdvice } from "../../../../device/mqtt/system-advice.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import type { CutDirection } from "../../../../sim/network/network-types.ts";
import { CutterFailure } from "../cutter.ts";
import type { HostPlace } from "../cutter-context.ts";

/** The content of an entry. It contains no passwords, only the paths of password files. */
export type LedgerEntry = {
  /** The process that cut it and renews the lease. */
  readonly owner: ProcessIdentity;
  /** The time from the last renewal until the lease expires. */
  readonly leaseMs: number;
  readonly what: LeaseTarget;
  /** The devices that heal this cut, named as in `ledger-devices.ts`. */
  readonly devices: readonly string[];
  readonly bench: Bench;
  /** The folder to which paths in the bench file are relative. */
  readonly folder: string;
  /** The machines on which healing runs commands, by node name. */
  readonly hosts: Readonly<Record<string, HostPlace>>;
};

/** What is cut: a cable, the power of a board, or the messages from one board to another. */
export type LeaseTarget =
  | { readonly kind: "cable"; readonly cable: string; readonly direction: CutDirection }
  | { readonly kind: "power"; readonly board: string }
  | { readonly kind: "pair"; readonly from: string; readonly to: string };

/** A file of the ledger. */
export type LedgerFile =
  | { readonly path: string; readonly entry: LedgerEntry; readonly untilMs: number }
  /** A file that cannot be read. */
  | { readonly path: string; readonly entry: null; readonly reason: string };

/** A readable file of the ledger. */
export type LedgerRecord = Extract<LedgerFile, { readonly untilMs: number }>;

/** The ledger's default folder. It survives a restart of the machine, because a closed switch port does too. */
export function defaultLedgerFolder(environment: NodeJS.ProcessEnv = process.env): string {
  const { XDG_STATE_HOME: stateHome = "" } = environment;
  return join(stateHome === "" ? join(homedir(), ".local", "state") : stateHome, "adrift", "cuts");
}

/** Write access to the ledger. */
export class Ledger {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  /** Creates the folder if it is missing. @throws {CutterFailure} if other users have access to it */
  static async open(folder: string): Promise<Ledger> {
    try {
      await makeFolder(folder);
      await checkPrivate(folder);
    } catch (error) {
      throw ledgerFailure(folder, error);
    }
    return new Ledger(folder);
  }

  /** Adds an entry; resolves with its path once it is durable. @throws {CutterFailure} */
  async add(entry: LedgerEntry): Promise<string> {
    const name = `${nameOf(entry.what)}-${randomBytes(6).toString("hex")}${suffix}`;
    try {
      const folder = await Folder.open(this.folder);
      await folder.replace(name, encode(entry)).finally(() => folder.close());
    } catch (error) {
      throw ledgerFailure(this.folder, error);
    }
    return join(this.folder, name);
  }

  /** Removes an entry durably, if it exists. @throws {CutterFailure} */
  async remove(path: string): Promise<void> {
    try {
      const folder = await Folder.open(this.folder);
      await folder.remove(path.slice(this.folder.length + 1)).finally(() => folder.close());
    } catch (error) {
      if (errorCode(error) !== "ENOENT") throw ledgerFailure(this.folder, error);
    }
  }

  list(): Promise<readonly LedgerFile[]> {
    return readLedger(this.folder);
  }
}

/** Renews the lease of an entry. @throws if the entry does not exist */
export async function renewEntry(path: string): Promise<void> {
  const now = new Date();
  await utimes(path, now, now);
}

/** The time between two renewals of a lease. */
export function renewEveryMs(leaseMs: number): number {
  return leaseMs / 3;
}

/** Reads all files of a ledger; none if the folder does not exist. */
export async function readLedger(folder: string): Promise<readonly LedgerFile[]> {
  let names: string[];
  try {
    names = await readdir(folder);
  } catch (error) {
    if (errorCode(error) === "ENOENT") return [];
    throw ledgerFailure(folder, error);
  }
  const files = await Promise.all(
    names
      .filter((name) => name.endsWith(suffix))
      .sort()
      .map((name) => readEntry(join(folder, name))),
  );
  return files.filter((file) => file !== null);
}

/** The entries whose owners have died. */
export async function findAbandoned(files: readonly LedgerFile[]): Promise<readonly LedgerRecord[]> {
  const records = files.filter((file): file is LedgerRecord => file.entry !== null);
  const lives = await Promise.all(records.map(({ entry }) => isAlive(entry.owner)));
  return records.filter((_, index) => lives[index] === false);
}

/** For people: `the cable pi-3 of the bench rack`. */
export function describeTarget({ what, bench }: LedgerEntry): string {
  return `${describeKind(what)} of the bench ${bench.name}`;
}

function describeKind(what: LeaseTarget): string {
  switch (what.kind) {
    case "cable":
      return `the cable ${what.cable}`;
    case "power":
      return `the power of ${what.board}`;
    case "pair":
      return `the path from ${what.from} to ${what.to}`;
    default:
      return what satisfies never;
  }
}

/** Unique within a bench: `cable-pi-3`. */
export function nameOf(what: LeaseTarget): string {
  switch (what.kind) {
    case "cable":
      return `cable-${what.cable}`;
    case "power":
      return `power-${what.board}`;
    case "pair":
      return `pair-${what.from}-${what.to}`;
    default:
      return what satisfies never;
  }
}

const suffix = ".cut";
const heading = "adrift-cut 1";

/** A header line with a checksum, then one line of JSON. */
function encode(entry: LedgerEntry): Uint8Array {
  const json = JSON.stringify(entry);
  return Buffer.from(`${heading} ${checksum(json)}\n${json}\n`);
}

async function readEntry(path: string): Promise<LedgerFile | null> {
  try {
    const { mtimeMs } = await stat(path);
    const entry = decode(await readFile(path, "utf8"));
    return { path, entry, untilMs: mtimeMs + entry.leaseMs };
  } catch (error) {
    if (errorCode(error) === "ENOENT") return null;
    return { path, entry: null, reason: messageOf(error) };
  }
}

function decode(text: string): LedgerEntry {
  const [head = "", json = ""] = text.split("\n");
  if (!head.startsWith("adrift-cut ")) throw new Error("it does not start with the header of an entry");
  if (!head.startsWith(`${heading} `)) throw new Error("another version of Adrift wrote it");
  if (head !== `${heading} ${checksum(json)}`) throw new Error("its checksum is wrong, so the file is damaged");
  // The checksum proves that this is what `encode` wrote.
  return JSON.parse(json) as LedgerEntry;
}

function checksum(json: string): string {
  const bytes = Buffer.from(json);
  return crc32c(bytes, 0, bytes.length).toString(16).padStart(8, "0");
}

/** Entries control devices, so no other user may write to the ledger. */
async function checkPrivate(folder: string): Promise<void> {
  const stats = await stat(folder);
  if (platform.isOwn(stats) && !platform.isOpenToOthers(stats)) return;
  throw new CutterFailure(
    `${folder}: other users have access to this folder, which records what is cut. ${privacyAdvice(folder, "700")}`,
  );
}

function ledgerFailure(folder: string, error: unknown): CutterFailure {
  if (error instanceof CutterFailure) return error;
  const cause = messageOf(error);
  const remedy = remedies[errorCode(error)] ?? "Fix that, or set XDG_STATE_HOME to a folder that you may write to.";
  return new CutterFailure(
    `The ledger, which records each cut before it is made, cannot be used (${folder}: ${cause}). ${remedy}`,
  );
}

const remedies: Readonly<Record<string, string>> = {
  ENOSPC: "The disk is full: free some space.",
  EDQUOT: "This user's disk quota is used up: free some space.",
};

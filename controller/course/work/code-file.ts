/**
 * A learner's file with its earlier versions. Each version is a file of its own, so that a terminal and the page's
 * server can both add one without a lock.
 */

import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { extname, join } from "node:path";
import { z } from "zod";
import { readTextFile } from "../../../device/board/text-file.ts";
import { errorCode } from "../../../device/errors.ts";
import { parseJson } from "../../../device/json.ts";
import { codeBytesMax } from "../../base/file-system.ts";
import { replaceFile } from "../../base/whole-file.ts";
import { onDisk, type Reason, reasons, type Version, versionsAfter, withVersion } from "./versions.ts";

/** The schema of `Serials`. */
export const serialsSchema = z.record(z.string().max(100), z.number()).optional();
/** `serial` grows with each change by one author. */
const latestSchema = z.object({ source: z.string(), author: z.string(), serial: z.number(), serials: serialsSchema });
type Latest = z.infer<typeof latestSchema>;

export class CodeFile {
  readonly path: string;
  readonly versionsFolder: string;
  /** A copy of the code that Adrift saw last. It becomes a version when another program overwrites the file. */
  readonly latestPath: string;
  /** The lab's starting code, which needs no version. */
  readonly start: string;

  constructor(folder: string, name: string, start: string) {
    this.path = join(folder, name);
    this.versionsFolder = join(folder, ".versions", name);
    this.latestPath = join(this.versionsFolder, "latest.json");
    this.start = start;
  }

  /** Oldest first. A version keeps its number when others are dropped. */
  get versions(): readonly (Version & { readonly number: number; readonly path: string })[] {
    const entries = existsSync(this.versionsFolder) ? readdirSync(this.versionsFolder, { withFileTypes: true }) : [];
    const found = entries.flatMap((entry) => {
      const [, number, word, atMs] = /^(\d+)-([a-z]+)-(\d+)\.\w+$/.exec(entry.name) ?? [];
      const reason = reasons.find((each) => each === word);
      const path = join(this.versionsFolder, entry.name);
      if (reason === undefined || !entry.isFile()) return [];
      const source = readText(path);
      return source === null ? [] : [{ number: Number(number), path, source, reason, atMs: Number(atMs) }];
    });
    return found.sort((one, other) => one.number - other.number);
  }

  /** The code that Adrift saw last; `undefined` if it has seen no change. */
  get latest(): Latest | undefined {
    return latestSchema.safeParse(parseJson(readText(this.latestPath) ?? "")).data;
  }

  /** Returns the present code. If another program has changed it, keeps the earlier code as a version. */
  noteChange(): Latest {
    const { latest } = this;
    const present = { source: readText(this.path) ?? this.start, author: onDisk, serial: 0 };
    if (present.source === (latest?.source ?? this.start)) return latest ?? present;
    const reason = present.source === this.start ? "reset" : "edit";
    this.#update((versions) => versionsAfter(versions, latest ?? {}, { ...present, reason, atMs: Date.now() }));
    replaceFile(this.latestPath, JSON.stringify(present));
    return present;
  }

  /** Replaces the code. The version is written first, so a crash or a full disk loses nothing. */
  replace(next: Latest, reason: Reason): void {
    const old = this.noteChange();
    this.#update((versions) => versionsAfter(versions, old, { ...next, reason, atMs: Date.now() }));
    replaceFile(this.path, next.source);
    replaceFile(this.latestPath, JSON.stringify(next));
  }

  /** Keeps a version, and leaves the code as it is. */
  add(version: Version): void {
    this.#update((versions) => withVersion(versions, version));
  }

  /** @param change Appends at most one version, and may drop others. */
  #update(change: (versions: readonly Version[]) => readonly Version[]): void {
    mkdirSync(this.versionsFolder, { recursive: true });
    const before = this.versions;
    const after = change(before);
    const added = after.at(-1);
    if (added === undefined || added === before.at(-1) || added.source === this.start) return;
    const name = `${(before.at(-1)?.number ?? 0) + 1}-${added.reason}-${added.atMs}${extname(this.path)}`;
    replaceFile(join(this.versionsFolder, name), added.source);
    for (const version of before) if (!after.includes(version)) rmSync(version.path, { force: true });
  }
}

/** Reads a file that may be missing, a folder, or in the middle of being replaced. */
export function readText(path: string): string | null {
  try {
    return readTextFile(path, codeBytesMax);
  } catch (error) {
    if (["ENOENT", "ENOTDIR", "EISDIR"].includes(errorCode(error))) return null;
    throw error;
  }
}

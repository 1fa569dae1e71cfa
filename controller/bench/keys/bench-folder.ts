/** Creates a bench's folder with its bench.yaml and keys, or adds what is missing. */

import { existsSync, mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { readTextFileOrNull } from "../../../device/board/text-file.ts";
import { errorCode } from "../../../device/errors.ts";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import { defaultBench } from "../../base/built-in.ts";
import { findBench, findBenchHere, unwritable } from "../../base/named-files.ts";
import { UserError } from "../../base/shell.ts";
import { createFile } from "../../base/whole-file.ts";
import { defaultKeyName } from "./client-with-keys.ts";
import { ignorePrivateFolders } from "./git-ignore.ts";
import { fillKeyFolder, type KeyFolderReport } from "./key-folder.ts";
import { rosterOf } from "./roster.ts";

/** With `keys`, only that folder is filled, and no bench.yaml is written. */
export type BenchFolderOptions = {
  readonly bench?: string;
  readonly keys?: string;
  readonly client?: readonly string[];
  readonly host?: readonly string[];
  readonly days: number;
};

/** The folder afterwards. `isNew`: whether its bench.yaml was written. */
export type BenchFolder = {
  readonly folder: string;
  readonly bench: Bench;
  readonly isNew: boolean;
  readonly keys: KeyFolderReport & { readonly folder: string };
};

/** Fills the folder `given`. All paths are relative to `base`. */
export async function createBenchFolder(
  base: string,
  given: string,
  options: BenchFolderOptions,
): Promise<BenchFolder> {
  const folder = resolve(base, given);
  mkdirSync(folder, { recursive: true });
  const keysFolder = options.keys === undefined ? join(folder, "keys") : resolve(base, options.keys);
  const own =
    options.keys === undefined ? null : findBenchHere(options.bench, options.bench === undefined ? folder : base);
  const { bench, newText } =
    own === null
      ? openBench(folder, given, options.bench, base)
      : { bench: parseBench(own.text, own.name), newText: null };
  const isNewFolder = !existsSync(keysFolder);
  const isNew = newText !== null;
  const isTaken = [...bench.boards, ...bench.brokers].some(({ name }) => name === defaultKeyName);
  const clients = options.client ?? (isNew || (isNewFolder && !isTaken) ? [defaultKeyName] : []);
  const subjects = rosterOf(bench, { clients, hosts: options.host ?? [] });
  if (newText !== null) createBenchFile(folder, given, newText);
  if (own === null) ignorePrivateFolders(folder);
  const keys = await fillKeyFolder(keysFolder, {
    authorityName: `authority of ${bench.name}`,
    subjects,
    days: options.days,
    now: new Date(),
  });
  if (own !== null && isNewFolder) createFile(join(keysFolder, ".gitignore"), "*\n", 0o644);
  return { folder, bench, isNew, keys: { folder: keysFolder, ...keys } };
}

function createBenchFile(folder: string, given: string, text: string): void {
  try {
    createFile(join(folder, "bench.yaml"), text, 0o644);
  } catch (error) {
    if (errorCode(error) !== "EEXIST") throw error;
    throw new UserError(`${given}: another command writes there. Run this one again when it has ended.`);
  }
}

/** The bench of an existing bench.yaml; otherwise the requested bench, with the text of the new file. */
function openBench(
  folder: string,
  given: string,
  requested: string | undefined,
  base: string,
): { readonly bench: Bench; readonly newText: string | null } {
  const shown = join(given, "bench.yaml");
  const wanted = requested === undefined ? null : textFor(requested, base);
  const present = readOrNull(join(folder, "bench.yaml"), shown);
  if (present !== null) {
    if (wanted !== null && wanted !== present) {
      throw new UserError(
        `${shown} already describes a bench. Leave out --bench to keep it. For another bench, remove the file or ` +
          "choose another folder.",
      );
    }
    return { bench: parseBench(present, shown), newText: null };
  }
  const newText = wanted ?? textFor(defaultBench, base);
  return { bench: parseBench(newText, requested ?? "bench.yaml"), newText };
}

/** Removes the reference to the JSON schema, whose relative path would be wrong in the new folder. */
function textFor(name: string, base: string): string {
  const { text } = findBench(name, base);
  return text.replace(/^# yaml-language-server:.*\n/, heading);
}

const heading = `# The bench. After a change, run "adrift init" again: it creates missing keys.
#
`;

function readOrNull(path: string, shown: string): string | null {
  try {
    return readTextFileOrNull(path);
  } catch (error) {
    throw unwritable(shown, error);
  }
}

/** Finds the experiment or bench that an argument names: a file, or a built-in one. */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { readTextFile, TextFileError } from "../../device/board/text-file.ts";
import { errorCode, messageOf } from "../../device/errors.ts";
import { characterAdvice, findWord } from "../../device/spelling/words.ts";
import { unknownName } from "../../hardware/suggestion.ts";
import { type BenchKind, realKinds } from "./bench.ts";
import {
  builtInBench,
  builtInBenchNames,
  builtInExperiment,
  builtInExperimentNames,
  defaultBench,
  simulatedExperimentNames,
  type TextFile,
} from "./built-in.ts";
import { UserError } from "./shell.ts";
import { capitalized } from "./words.ts";

/** The value of `--bench`: the kind of bench, and the bench if one is named. */
export type BenchChoice = { readonly kind: BenchKind; readonly bench: string | null };

/** The built-in bench for users who name none. Emulated boards need much CPU time, so there are fewer. */
export function defaultBenchOf(kind: BenchKind): string {
  return kind === "qemu" ? "three-boards" : defaultBench;
}

/**
 * Parses `--bench`: a kind of bench, or `KIND:BENCH`, runs in real time; anything else names the bench to simulate.
 * `rack` alone means the `bench.yaml` in `folder`.
 *
 * @throws {UserError} for an unknown kind, or a rack without its file
 */
export function chooseBench(given: string | undefined, folder: string): BenchChoice {
  const [name = "", bench = null] = given === undefined ? [] : splitOnce(given);
  const kind = findWord(name, realKinds);
  if (kind === "rack" && bench === null) {
    if (existsSync(join(folder, "bench.yaml"))) return { kind, bench: "bench.yaml" };
    throw new UserError(
      "Which rack? This folder has no bench.yaml. Give the file that describes it, as in --bench rack:my-pis/bench.yaml.",
    );
  }
  if (kind !== undefined) return { kind, bench };
  if (bench !== null && /^[a-z]{2,}$/.test(name)) {
    const kinds = realKinds.map((each) => `${each}:BENCH`).join(", ");
    throw new UserError(`There is no kind of bench "${name}": write ${kinds}, or BENCH alone to simulate it.`);
  }
  return { kind: "simulated", bench: given ?? null };
}

function splitOnce(text: string): readonly [string, string?] {
  const at = text.indexOf(":");
  return at === -1 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

/** The experiment of this name or in this file. A name with a dot or a slash is always a file. */
export function findExperiment(given: string, folder: string): TextFile {
  const known = [...builtInExperimentNames(), ...simulatedExperimentNames()];
  return find(given, folder, "experiment", known, builtInExperiment);
}

/** The bench of this name or in this file. */
export function findBench(given: string, folder: string): TextFile {
  return find(given, folder, "bench", builtInBenchNames(), builtInBench);
}

/** The named bench or, without a name, that of `bench.yaml` in this folder, or else the default one. */
export function findBenchHere(given: string | undefined, folder: string): TextFile {
  const here = existsSync(join(folder, "bench.yaml")) ? "./bench.yaml" : defaultBench;
  return findBench(given ?? here, folder);
}

/** Whether a name has a dot or a slash, as no built-in experiment or bench has. */
export function looksLikeFile(given: string): boolean {
  return /[./\\]/.test(given);
}

function find(
  given: string,
  folder: string,
  what: string,
  known: readonly string[],
  builtIn: typeof builtInBench,
): TextFile {
  if (given === "")
    throw new UserError(`The name of the ${what} is empty: give a file, or one of ${known.join(", ")}.`);
  const file = looksLikeFile(given) ? null : builtIn(given);
  if (file !== null) return file;
  const path = resolve(folder, given);
  if (looksLikeFile(given) || existsSync(path)) return { name: given, text: readText(path, given) };
  const respelt = builtIn(findWord(given, known) ?? given);
  if (respelt === null) throw new UserError(capitalized(unknownName(`built-in ${what}`, given, known)));
  return respelt;
}

/** The text of a file. @throws {UserError} if it cannot be read. */
export function readText(path: string, given: string): string {
  try {
    return readTextFile(path);
  } catch (error) {
    throw unreadable(given, error);
  }
}

/** The error for a file or folder that cannot be written. Returns errors of other kinds unchanged. */
export function unwritable(given: string, error: unknown): unknown {
  switch (errorCode(error)) {
    case "EACCES":
    case "EPERM":
    case "EROFS":
      return new UserError(`${given}: no permission to write. Choose another folder, or change its permissions.`);
    case "EEXIST":
    case "ENOTDIR":
      return new UserError(`${given}: this is a file, but a folder is needed. Choose another name.`);
    case "EISDIR":
      return new UserError(`${given}: this is a folder, but a file is needed. Choose another folder.`);
    default:
      return error;
  }
}

/** The error for a file that cannot be read. */
export function unreadable(given: string, error: unknown): UserError {
  if (error instanceof TextFileError) return new UserError(`${given}: ${error.reason}`);
  const code = errorCode(error);
  if (code !== "ENOENT")
    return new UserError(`${given}: ${code === "EISDIR" ? "that is a folder" : messageOf(error)}.`);
  // Letters such as "é" are normal in a path.
  return new UserError(`${given}: there is no such file.${characterAdvice(given.replaceAll(/[\p{L}\p{M}]/gu, ""))}`);
}

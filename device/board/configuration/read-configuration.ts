/** Reads and validates `board.yaml`. An error lists all problems, with lines, values found and values allowed. */

import { dirname, resolve } from "node:path";
import { messageOf } from "../../errors.ts";
import { counterpartAdvice } from "../../spelling/foreign-words.ts";
import { misplacedKeyAdvice } from "../../spelling/misplaced-key.ts";
import { respell } from "../../spelling/respell.ts";
import { characterAdvice, colonAdvice } from "../../spelling/words.ts";
import { type Mistake, mistakesMax, type Path, YamlDocument } from "../../spelling/yaml-document.ts";
import { readTextFile, TextFileError } from "../text-file.ts";
import type { BoardConfiguration } from "./configuration.ts";
import { readOverrides } from "./configuration-overrides.ts";
import { brokenRules } from "./configuration-rules.ts";
import { type BoardFile, boardFile } from "./configuration-schema.ts";

/** The default path of a board's configuration. */
export const defaultConfigurationPath = "/etc/adrift/board.yaml";

/** An invalid configuration. The message has one line for each problem. */
class ConfigurationError extends Error {
  override readonly name = "ConfigurationError";

  constructor(problems: readonly string[]) {
    super(problems.join("\n"));
  }
}

/**
 * Reads the configuration at `path`. Environment variables override it (see `configuration-overrides.ts`). Paths in the
 * file are relative to the file's folder.
 *
 * @throws {ConfigurationError} if the file cannot be read or is invalid.
 */
export function readBoardConfiguration(
  path: string,
  environment: Readonly<Record<string, string | undefined>>,
): BoardConfiguration {
  return parseBoardConfiguration(readText(path), path, environment);
}

/** The same for the text of the file at `path`. */
export function parseBoardConfiguration(
  text: string,
  path: string,
  environment: Readonly<Record<string, string | undefined>>,
): BoardConfiguration {
  const file = new YamlDocument(text);
  const unreadable = file.mistakes.length > 0 ? file.mistakes : file.doubtfulNumbers();
  if (unreadable.length > 0) throw new ConfigurationError(sorted(unreadable, path));
  const written = boardFile.safeParse(respell(file.value, boardFile), { reportInput: true });
  if (!written.success) {
    const mistakes = written.error.issues.slice(0, mistakesMax).flatMap((issue) => mistakesOf(issue, file));
    throw new ConfigurationError(sorted(mistakes, path));
  }

  const { configuration, variables, problems } = readOverrides(withDefaults(written.data, dirname(path)), environment);
  const inFile: Mistake[] = [];
  const inVariables: string[] = [];
  for (const { path: place, message } of brokenRules(configuration)) {
    const variable = variables.get(placeText(place));
    if (variable === undefined) inFile.push({ ...file.positionOf(place), message });
    else inVariables.push(`${variable}: ${message}`);
  }
  const all = [...sorted(inFile, path), ...inVariables, ...problems];
  if (all.length > 0) throw new ConfigurationError(all);
  return configuration;
}

function readText(path: string): string {
  try {
    return readTextFile(path);
  } catch (error) {
    if (error instanceof TextFileError) throw new ConfigurationError([error.message]);
    throw new ConfigurationError([
      `${path}: The board's configuration cannot be read (${messageOf(error)}). Use --config to give another path.`,
    ]);
  }
}

type Issue = NonNullable<ReturnType<typeof boardFile.safeParse>["error"]>["issues"][number];

function mistakesOf(issue: Issue, file: YamlDocument): readonly Mistake[] {
  const { path, message, input } = issue;
  if (issue.code === "unrecognized_keys") {
    return issue.keys.slice(0, mistakesMax).map((key) => ({
      ...file.positionOfKey(path, key),
      message: `\`${placeText([...path, key])}\` ${message}.${colonAdvice(key) || characterAdvice(key) || misplacedKeyAdvice(path, key, boardFile)}`,
    }));
  }
  const place = path.length === 0 ? "The file" : `\`${placeText(path)}\``;
  if (input === undefined) return [{ ...file.positionOf(path), message: `${place} is missing; it ${message}.` }];
  const adviceFor = issue.code === "invalid_type" && issue.expected === "object" ? colonAdvice : characterAdvice;
  const allowed = issue.code === "invalid_value" ? issue.values.map(String) : [];
  const advice = typeof input === "string" ? counterpartAdvice(input, allowed) || adviceFor(input) : "";
  return [{ ...file.positionOf(path), message: `${place} is ${describeValue(input)}, but ${message}.${advice}` }];
}

/** Formats a path, such as `boards[2].inbox`. */
function placeText(path: Path): string {
  let text = "";
  for (const step of path) text += typeof step === "number" ? `[${step}]` : `${text === "" ? "" : "."}${String(step)}`;
  return text;
}

function describeValue(value: unknown): string {
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (value === null) return "empty";
  if (typeof value === "object") return "a mapping";
  const text = JSON.stringify(value) ?? String(value);
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}

function sorted(mistakes: readonly Mistake[], fileName: string): readonly string[] {
  return mistakes
    .toSorted((one, other) => one.line - other.line || one.column - other.column)
    .map(({ line, column, message }) => `${fileName}:${line}:${column}: ${message}`);
}

function withDefaults(file: BoardFile, folder: string): BoardConfiguration {
  const { keys } = file;
  return {
    ...file,
    data: resolve(folder, file.data),
    founders: file.founders ?? file.boards.map(({ name }) => name),
    keys:
      keys === null
        ? null
        : {
            authority: resolve(folder, keys.authority),
            certificate: resolve(folder, keys.certificate),
            privateKey: resolve(folder, keys.privateKey),
          },
  };
}

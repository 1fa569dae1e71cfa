/** Finds the program that runs on the nodes: a command, or a file with a program for this process. */

import { accessSync, closeSync, constants, existsSync, openSync, readSync, statSync } from "node:fs";
import { extname, resolve } from "node:path";
import { platform } from "../../../device/board/platform.ts";
import { readTextFile } from "../../../device/board/text-file.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";
import { codeBytesMax } from "../../labs/bundle.ts";
import type { ProgramCommand } from "../../programs/program-process.ts";
import { sitecustomize, withPythonSettings } from "../../programs/python.ts";

/** The interpreter command for each file extension. */
const interpreters: { readonly [extension: string]: string } = {
  ".js": "node",
  ".cjs": "node",
  ".mjs": "node",
  ".ts": "npx tsx",
  ".py": "python3",
  ".rb": "ruby",
  ".go": "go run",
  ".jar": "java -jar",
};

/**
 * The command that starts a node.
 *
 * @param bin The value of `--bin`; `undefined` if the command is in `words` alone.
 * @throws {UserError} if it cannot be started, with advice on how to fix that
 */
export function findCommand(bin: string | undefined, words: readonly string[], folder: string): ProgramCommand {
  const [name, ...args] = bin === undefined ? words : [bin, ...words];
  if (name === undefined || name === "") {
    throw new UserError(
      `Which program runs on the nodes? Write its command after --, as in: ${adrift} test -w echo -- python3 echo.py`,
    );
  }
  const environment = withPythonSettings(process.env, sitecustomize);
  const isPath = bin !== undefined || namesFile(name, folder);
  const file = isPath ? checkedFile(resolve(folder, name), name, args) : onPath(name);
  return { file, args, folder, environment };
}

/** `echo.py` is a file, but `python3.11` a command. `python.exe` may be either. */
export function namesFile(name: string, folder: string): boolean {
  const isFileName = platform.hasProgramEnding(name) ? existsSync(resolve(folder, name)) : /\.[a-z]+$/i.test(name);
  return isFileName || /[/\\]/.test(name);
}

/** Whether the argument is a file with a program as its default export, rather than a command. */
export function isModule(words: readonly string[], folder: string): boolean {
  const [name = ""] = words;
  if (words.length !== 1 || !/\.[cm]?[jt]s$/.test(name)) return false;
  const stats = statSync(resolve(folder, name), { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.size > codeBytesMax) return false;
  return /^export default\b/m.test(readTextFile(resolve(folder, name), codeBytesMax));
}

function checkedFile(path: string, name: string, args: readonly string[]): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new UserError(`There is no file ${name} in this folder.`);
  if (stats.isDirectory()) throw new UserError(`${name} is a folder. Give the program in it that runs a node.`);
  if (platform.hasProgramEnding(name)) return path;
  const interpreter = interpreters[extname(name)];
  const instead = interpreter === undefined ? "" : `, or write: -- ${commandText([interpreter, name, ...args])}`;
  try {
    accessSync(path, constants.X_OK);
  } catch {
    throw new UserError(`${name} is not executable. Run \`chmod +x ${commandText([name])}\`${instead}.`);
  }
  if (isScriptWithoutInterpreter(path)) {
    throw new UserError(
      `${name} does not state which program runs it. Begin it with a line such as \`#!/usr/bin/env ${interpreter ?? "python3"}\`${instead}.`,
    );
  }
  return path;
}

/** Without `#!`, the system would run a text file as a shell script. */
function isScriptWithoutInterpreter(path: string): boolean {
  const start = Buffer.alloc(64);
  const file = openSync(path, "r");
  const length = readSync(file, start);
  closeSync(file);
  const text = start.toString("latin1", 0, length);
  return !text.startsWith("#!") && /^[\t\n\r -~\x80-\xff]*$/.test(text);
}

function onPath(name: string): string {
  const path = platform.findProgram(name);
  if (path !== null) return path;
  throw new UserError(
    `There is no command ${name} on this machine. Is it installed? A file needs its path, as in ./${name}.`,
  );
}

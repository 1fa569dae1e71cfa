/** Finds the program that runs on the nodes: a command, or a file with a program for this process. */

import { accessSync, constants, existsSync, statSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, resolve } from "node:path";
import { platform } from "../../../device/board/platform.ts";
import { skimTextFile } from "../../../device/board/text-file.ts";
import { pythonNames, withPython3 } from "../../base/child/python-names.ts";
import { commandText } from "../../base/command-text.ts";
import { codeBytesMax, readBytes } from "../../base/file-system.ts";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";
import type { ProgramCommand } from "./command.ts";
import { buildGo } from "./go-build.ts";
import { buildCourseRaft, courseRaftIn } from "./mit/build.ts";
import { findPython, sitecustomize, withPythonSettings } from "./python.ts";

/** The interpreter command for each file extension. */
const interpreters: { readonly [extension: string]: string } = {
  ".js": "node",
  ".cjs": "node",
  ".mjs": "node",
  ".ts": "node",
  ".py": "python3",
  ".rb": "ruby",
  ".jar": "java -jar",
};

/** A command names a program that does not exist, or may not be executed. */
export class UnavailableProgram extends UserError {
  readonly program: string;

  constructor(program: string, message: string) {
    super(message);
    this.program = program;
  }
}

/**
 * The command that starts a node. If it names source in Go, this builds that.
 *
 * @param bin The value of `--bin`; `undefined` if the command is in `words` alone.
 * @throws {UserError} if it cannot be started, with advice on how to fix that
 */
export function findCommand(bin: string | undefined, words: readonly string[], folder: string): ProgramCommand {
  const raftFolder = bin === undefined ? courseRaftIn(words, folder) : null;
  if (raftFolder !== null) return buildCourseRaft(raftFolder, words.slice(1), folder);
  const source = goSourceIn(bin, words, folder);
  if (source !== null) {
    const { file, environment } = buildGo(source.paths);
    return { file, args: source.args, folder, environment: { ...process.env, ...environment } };
  }
  const [name = "", ...given] = checkedWords(bin, words, folder);
  const file = locate(name, folder);
  // Only `py` takes a version as its first option.
  const args = name === "py" && !/^py\b/.test(basename(file)) ? withPython3([name, ...given]).slice(1) : given;
  return { file, args, folder, environment: withPythonSettings(process.env, sitecustomize) };
}

/** The files with which a command begins if they are Go's source, and the program's arguments; otherwise `null`. */
export function goSourceIn(
  bin: string | undefined,
  words: readonly string[],
  folder: string,
): { readonly paths: readonly string[]; readonly args: readonly string[] } | null {
  const all = bin === undefined ? words : [bin, ...words];
  const end = all.findIndex((word) => !word.endsWith(".go"));
  const names = end === -1 ? all : all.slice(0, end);
  const paths = names.map((name) => resolve(folder, name));
  // A script may have any name.
  if (paths.length === 0 || startOf(paths[0] ?? "").startsWith("#!")) return null;
  const missing = names.find((name) => !existsSync(resolve(folder, name)));
  if (missing !== undefined) throw new UnavailableProgram(missing, `There is no file ${missing} in this folder.`);
  if (new Set(paths.map(dirname)).size > 1) throw new UserError("The Go files of a program must be in one folder.");
  return { paths, args: all.slice(names.length) };
}

/** Like `findCommand`, but does not look for an interpreter on this machine. The first word is a name or an absolute path. */
export function checkedWords(bin: string | undefined, words: readonly string[], folder: string): readonly string[] {
  const [name, ...args] = bin === undefined ? words : [bin, ...words];
  if (name === undefined || name === "") {
    throw new UserError(
      `Which program runs on the nodes? Write its command after --, as in: ${adrift} test -w echo -- python3 echo.py`,
    );
  }
  const isPath = bin !== undefined || namesFile(name, folder);
  const command = [...(isPath ? withInterpreter(checkedFile(resolve(folder, name), name, args)) : [name]), ...args];
  refuseShellScriptWithCrlf(command, folder);
  return command;
}

/** Names a script's interpreter where the system may not find it: with CRLF or a byte order mark, and for Python. */
function withInterpreter(path: string): readonly string[] {
  const start = startOf(path);
  const [, line] = /^\uFEFF?#!\s*(?:\S*\/env\s+(?:-S\s+)?)?(.*)/.exec(start) ?? [];
  if (line === undefined) return [path];
  const [written = "", ...options] = line.trim().split(/\s+/);
  const name = /^\/usr\/bin\/python3?$/.test(written) && !existsSync(written) ? basename(written) : written;
  return pythonNames.includes(name) || /^\uFEFF|^.*\r/.test(start) ? [name, ...options, path] : [path];
}

/** Unlike other interpreters, a shell takes the carriage return for a part of each line's last word. */
function refuseShellScriptWithCrlf([name = "", ...args]: readonly string[], folder: string): void {
  const script = args.find((word) => !word.startsWith("-")) ?? "";
  if (!/^(?:ba|da|z)?sh$/.test(basename(name)) || !startOf(resolve(folder, script)).includes("\r\n")) return;
  throw new UserError(`${script} has the line ends of Windows (CRLF), which a shell cannot read. Save it with LF.`);
}

/** `echo.py` is a file, but `python3.11` a command. `python.exe` may be either. */
function namesFile(name: string, folder: string): boolean {
  const isFileName = platform.hasProgramEnding(name) ? existsSync(resolve(folder, name)) : /\.[a-z]+$/i.test(name);
  return isFileName || /[/\\]/.test(name);
}

/** Whether the argument is a file with a program as its default export, rather than a command. */
export function isModule(words: readonly string[], folder: string): boolean {
  const [name = ""] = words;
  if (words.length !== 1 || !/\.[cm]?[jt]s$/.test(name)) return false;
  const stats = statSync(resolve(folder, name), { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.size > codeBytesMax) return false;
  const text = skimTextFile(resolve(folder, name), codeBytesMax);
  // In an executable script, an indented export is more likely part of a comment or a string.
  const start = /^\uFEFF?#!/.test(text) ? "^" : "(?:^|;)[ \t]*";
  return new RegExp(String.raw`${start}export (?:default\b|\{[^}]*\bdefault\s*[,}])`, "m").test(text);
}

function checkedFile(path: string, name: string, args: readonly string[]): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new UnavailableProgram(name, `There is no file ${name} in this folder.`);
  if (stats.isDirectory()) throw new UserError(`${name} is a folder. Give the program in it that runs a node.`);
  if (platform.hasProgramEnding(name)) return path;
  const interpreter = interpreters[extname(name)];
  const instead = interpreter === undefined ? "" : `, or write: -- ${commandText([interpreter, name, ...args])}`;
  try {
    accessSync(path, constants.X_OK);
  } catch {
    throw new UnavailableProgram(name, `${name} is not executable. Run \`chmod +x ${commandText([name])}\`${instead}.`);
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
  return /^(?!\uFEFF?#!)[\t\n\r -~\x80-\uFFFF]*$/.test(startOf(path));
}

/** The beginning of a file; empty if there is no such file. */
function startOf(path: string): string {
  if (!existsSync(path) || !statSync(path).isFile()) return "";
  return readBytes(path, 0, 256).toString();
}

function locate(name: string, folder: string): string {
  if (isAbsolute(name) && existsSync(name)) return name;
  if (pythonNames.includes(name)) {
    const python = findPython(name, folder);
    if (python !== null) return python;
    throw new UnavailableProgram(
      name,
      "None of the commands python3, python and py runs Python 3 on this machine. Install it.",
    );
  }
  // A script's first line may have the path of another system.
  const path = platform.findProgram(basename(name));
  if (path !== null) return path;
  throw new UnavailableProgram(
    name,
    `There is no command ${name} on this machine. Is it installed? A file needs its path, as in ./${name}.`,
  );
}
